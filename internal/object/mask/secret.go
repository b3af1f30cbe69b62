package mask

import (
	"encoding/base64"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Secret replaces each value of a Secret by its mask, in place. Call it once for each object.
//
// The result is a valid Secret: data has each mask in base64. The keys of stringData move to data, as the API server moves them.
// kubectl's annotation with the last applied configuration gets the same treatment, or is removed if it is no JSON.
func (k *Key) Secret(secret map[string]any) {
	inEachCopy(secret, k.maskValues)
}

// Drop removes the values of a Secret in place, with their keys, also from kubectl's annotation.
func Drop(secret map[string]any) {
	inEachCopy(secret, func(fields map[string]any) {
		delete(fields, "data")
		delete(fields, "stringData")
	})
}

// inEachCopy calls change for a Secret, and for the copy of it that `kubectl apply` keeps in an annotation.
func inEachCopy(secret map[string]any, change func(fields map[string]any)) {
	change(secret)
	annotations := object.MapOf(object.MapOf(secret["metadata"])["annotations"])
	text, _ := annotations[corev1.LastAppliedConfigAnnotation].(string)
	delete(annotations, corev1.LastAppliedConfigAnnotation)
	var applied map[string]any
	if json.Unmarshal([]byte(text), &applied) != nil || applied == nil {
		return
	}
	inEachCopy(applied, change)
	changed, _ := json.Marshal(applied) // it came from JSON
	annotations[corev1.LastAppliedConfigAnnotation] = string(changed) + "\n"
}

func (k *Key) maskValues(secret map[string]any) {
	masks := map[string]any{}
	for name, value := range object.MapOf(secret["data"]) {
		text, _ := value.(string)
		decoded, err := base64.StdEncoding.DecodeString(text)
		if err != nil { // a variable of Flux, for example
			decoded = []byte(text)
		}
		masks[name] = base64.StdEncoding.EncodeToString([]byte(k.Mask(decoded)))
	}
	for name, value := range object.MapOf(secret["stringData"]) {
		text, _ := value.(string)
		masks[name] = base64.StdEncoding.EncodeToString([]byte(k.Mask([]byte(text))))
	}
	delete(secret, "stringData")
	delete(secret, "data")
	if len(masks) > 0 {
		secret["data"] = masks
	}
}
