package peer

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"time"

	"k8s.io/client-go/util/keyutil"
)

// Authority is what all certificates and secret paths come from. It names no host, so it stays when hosts change.
type Authority struct {
	text []byte // certificate and key, PEM
	pair tls.Certificate
}

// NewAuthority returns an Authority with a new key.
func NewAuthority() (*Authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key: %w", err)
	}
	now := time.Now()
	root := &x509.Certificate{
		Subject: pkix.Name{CommonName: "holdfast-witnesses"}, NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(100, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	signed, errSign := x509.CreateCertificate(rand.Reader, root, root, key.Public(), key)
	keyText, errKey := keyutil.MarshalPrivateKeyToPEM(key)
	if err := errors.Join(errSign, errKey); err != nil {
		return nil, fmt.Errorf("make a certificate authority: %w", err)
	}
	return parseAuthority(append(encodeCertificate(signed), keyText...))
}

func parseAuthority(text []byte) (*Authority, error) {
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil, fmt.Errorf("read a certificate authority: %w", err)
	}
	return &Authority{text: text, pair: pair}, nil
}

func encodeCertificate(signed []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})
}

// Bundle returns the certificate that clients must trust, as PEM.
func (a *Authority) Bundle() []byte { return encodeCertificate(a.pair.Leaf.Raw) }

// Token returns the secret for a name. It tells nothing about the secret for another name.
func (a *Authority) Token(name string) string {
	sum := hmac.New(sha256.New, a.text)
	sum.Write([]byte(name))
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// Issue returns a new certificate for hosts, which are names or IP addresses.
func (a *Authority) Issue(hosts ...string) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key: %w", err)
	}
	root := a.pair.Leaf
	leaf := &x509.Certificate{
		Subject: pkix.Name{CommonName: serverName}, NotBefore: root.NotBefore, NotAfter: root.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			leaf.IPAddresses = append(leaf.IPAddresses, ip)
		} else {
			leaf.DNSNames = append(leaf.DNSNames, host)
		}
	}
	signed, err := x509.CreateCertificate(rand.Reader, leaf, root, key.Public(), a.pair.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("sign a certificate: %w", err)
	}
	return &tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: key}, nil
}

// serverName is the host in the certificate of each replica, whatever its address is.
const serverName = "holdfast-gitmirror"

// mutualTLS returns the configuration for both ends of a connection between replicas.
func (a *Authority) mutualTLS() (*tls.Config, error) {
	own, err := a.Issue(serverName)
	if err != nil {
		return nil, err
	}
	trusted := x509.NewCertPool()
	trusted.AddCert(a.pair.Leaf)
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{*own}, ServerName: serverName,
		RootCAs: trusted, ClientCAs: trusted, ClientAuth: tls.RequireAndVerifyClientCert,
	}, nil
}
