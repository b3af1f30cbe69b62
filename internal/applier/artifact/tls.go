package artifact

import (
	"crypto/tls"
	"errors"
	"net"
)

// FailsInTLS reports whether a request has failed because either side has not accepted the other's certificate.
func FailsInTLS(err error) bool {
	failure, isOfNetwork := errors.AsType[*net.OpError](err)
	isAlert := isOfNetwork && failure.Op == "remote error" // crypto/tls has no type for an alert of the server
	return isAlert || errors.As(err, new(*tls.CertificateVerificationError))
}

// ExplainTLS returns the cause and the remedy for FailsInTLS.
func ExplainTLS(host string) string {
	return host + " serves artifacts over mutual TLS or with a private CA, and Holdfast has no certificate for that. " +
		"Turn off Flux's mutual TLS for artifacts"
}
