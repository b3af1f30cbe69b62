package v1alpha1

// ReasonNotHeld means that no trigger holds a Kustomization or an Application, so its next apply undoes live edits.
const ReasonNotHeld Reason = "NotHeld"

// HandedBackLabel is on the ConfigMap that holdfast release leaves beside a trigger, with the value "true". While that ConfigMap
// exists, no trigger of its namespace begins to hold the applier that it names.
const HandedBackLabel = "holdfast.dev/handed-back"
