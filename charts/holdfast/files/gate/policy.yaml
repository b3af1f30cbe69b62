apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: holdfast-approvals
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [holdfast.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [fluxtriggers, argocdtriggers, gitopssources]
  matchConditions:
    - name: approves
      expression: >-
        object.metadata.?annotations['holdfast.dev/approval'].hasValue() && (oldObject == null ||
        oldObject.metadata.?annotations['holdfast.dev/approval'] != object.metadata.?annotations['holdfast.dev/approval'])
  validations:
    - expression: >-
        authorizer.group('holdfast.dev').resource(request.resource.resource).namespace(request.namespace).name(request.name).check('approve').allowed()
      reason: Forbidden
      message: an approval needs the verb approve on this object, as in the ClusterRole holdfast-approve
    # An applier may do anything, so a commit could approve itself.
    - expression: "!request.userInfo.username.startsWith('system:serviceaccount:')"
      reason: Forbidden
      message: a service account cannot set the annotation holdfast.dev/approval
    - expression: >-
        object.metadata.annotations['holdfast.dev/approval'] ==
        object.metadata.annotations['holdfast.dev/approval'].split(' ')[0] + ' ' + request.userInfo.username
      reason: Forbidden
      message: an approval must have the name of its own user; use holdfast approve
