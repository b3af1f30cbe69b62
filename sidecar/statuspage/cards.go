package statuspage

import "slices"

// card is an applier as the page shows it.
type card struct {
	Entry Applier
	ID    string
	Host  gitHost

	Recent  int    // how many of its edits are at the top of the page
	Earlier []edit // the others, newest first
}

// arrange gives each edit one place: the newest are at the top of the page, and the others on the cards of their appliers.
func arrange(appliers []Applier) (recent []edit, cards []*card) {
	var all []edit
	for _, a := range appliers {
		own := &card{Entry: a, ID: a.Trigger.String(), Host: hostOf(a)}
		if a.State == stateWatched {
			own.ID += "/watched" // a trigger may have the name of the GitTarget
		}
		if a.Trigger.Name == "" {
			own.ID = a.Applier.String() + "/unheld"
		}
		cards = append(cards, own)
		for _, e := range editsOf(a) {
			e.Card = own
			all = append(all, e)
		}
	}
	slices.SortStableFunc(all, func(a, b edit) int { return b.At.Compare(a.At.Time) })
	recent = all[:min(len(all), maxEdits)]
	for _, e := range recent {
		e.Card.Recent++
	}
	for _, e := range all[len(recent):] {
		e.Card.Earlier = append(e.Card.Earlier, e)
	}
	return recent, cards
}
