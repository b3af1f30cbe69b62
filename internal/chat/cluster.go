package chat

// InCluster returns the message with the name of the connected cluster to which its app applies. An empty name changes nothing.
func (m Message) InCluster(name string) Message {
	if name == "" {
		return m
	}
	m.Subject += " in cluster " + name
	m.cluster = name
	return m
}

// textForReceiver names the cluster in the text for an Alert, which shows no subject.
func (m Message) textForReceiver() string {
	if m.Kustomization == nil || m.cluster == "" {
		return m.Text
	}
	return "in cluster " + m.cluster + ": " + m.Text
}
