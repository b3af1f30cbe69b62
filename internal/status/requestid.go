package status

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

const reconcilePrefix = "reconcile-"

// ManualID returns the id of the request that a user makes with a value of the annotation requestedAt, or "" for no value.
// It is a digest, because the value may be long. It depends on the trigger, because each trigger needs a fetch of its own.
func ManualID(trigger types.UID, value string) string {
	if value == "" {
		return ""
	}
	return "manual-" + RequestDigest(trigger, value)
}

// ReconcileID returns the id of a user's request on an applier. value differs for each request.
func ReconcileID(applier types.UID, value string) string {
	return reconcilePrefix + RequestDigest(applier, value)
}

// IsReconcileID reports whether ReconcileID has made the id.
func IsReconcileID(id string) bool { return strings.HasPrefix(id, reconcilePrefix) }

// RequestDigest returns 16 hex digits that stand for one request to an object.
func RequestDigest(object types.UID, value string) string {
	sum := sha256.Sum256([]byte(string(object) + "/" + value))
	return hex.EncodeToString(sum[:8])
}
