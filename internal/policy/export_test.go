package policy

// The tests are outside the package, because policytest imports it. They reach these parts too.
var (
	ChooseKinds = chooseKinds
	CheckExcept = Input.checkExcept
	AdmitSaves  = (*Adoption).admitSaves
	TrustsIn    = (*Policy).trustsIn
)
