// Package keep decides what an applier's write leaves of the edited fields of an object. The holder labels the objects as Items,
// Before and After say, and the injector's webhook calls Restore. Facts.WhyUnsafe says when no field may be kept.
//
// It takes values only from the object as it is stored, so it cannot deploy anything. docs/adr/0020-keeping.md has the reasons.
package keep
