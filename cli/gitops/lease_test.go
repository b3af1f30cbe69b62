package gitops

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestARunOutlastsOneUnansweredRenewalButNotAnOutage(t *testing.T) {
	for unanswered, want := range map[int32]error{1: nil, 100: errLost} {
		synctest.Test(t, func(t *testing.T) {
			var updates atomic.Int32
			update := func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.UpdateOption) error {
				if updates.Add(1) <= unanswered {
					<-ctx.Done()
				}
				if ctx.Err() != nil { // the fake client ignores its context
					return ctx.Err()
				}
				return c.Update(ctx, o, options...)
			}
			cluster := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{Update: update}).Build()
			held, unlock, err := lock(t.Context(), cluster, &v1alpha1.GitOpsSource{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "site"}})
			if err != nil {
				t.Fatal(err)
			}
			defer unlock()
			time.Sleep(leaseLasts - time.Second) // on a fake clock
			if got := context.Cause(held); !errors.Is(got, want) {
				t.Errorf("after %d unanswered renewals: %v", unanswered, got)
			}
		})
	}
}
