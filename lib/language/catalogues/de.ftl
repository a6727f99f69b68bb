### German, model-translated from en.ftl.

## The language, and its patterns for dates (https://unicode.org/reports/tr35/tr35-dates.html)

language-name = Deutsch
format-full = E, d. MMM y
format-without-year = E, d. MMM
format-day-month-year = d. MMM y
format-month-year = MMM y
format-month = LLL
format-clock = HH:mm 'Uhr'

## All pages

order-number = Bestellung { $number }
free = Kostenlos
page-lowest-to-highest = { $lowest } bis { $highest }
page-price-must-greater-than = Der Preis muss größer als 0 sein
page-changed-meanwhile = Jemand hat ein Feld geändert, das auch Sie bearbeitet haben. Noch ist nichts gespeichert: Prüfen Sie die markierten Felder und speichern Sie erneut.
page-changed-meanwhile-to = Inzwischen geändert in „{ $value }“. Speichern Sie erneut, um das zu ersetzen.
page-emptied-meanwhile = Inzwischen geleert. Speichern Sie erneut, um Ihre Angabe zu behalten.
page-your-turn-name = Sie sind dran: { $name }
page-you-hold-name = Für Sie reserviert: { $name }
page-number-in-line = Nummer { $position } in der Warteschlange für { $name }
page-waiting-tickets-name = Sie warten auf Tickets für { $name }
page-put-on-sale = Zum Verkauf angeboten
page-held-by-a-buyer = Reserviert
page-changed-released-or-sold = Geändert, freigegeben oder verkauft
page-tickets-held-for-you = Tickets für Sie reserviert
page-order-updated = Bestellung aktualisiert
page-cancelled-tickets-not-yours = Storniert: Die Tickets gehören nicht mehr Ihnen
page-paid-tickets-yours = Bezahlt: Die Tickets gehören Ihnen
page-paid-just-after-time = Kurz nach Ablauf bezahlt: Die Tickets waren noch frei und gehören Ihnen
page-tickets-exchanged-at-box = Tickets an der Kasse umgetauscht
page-refunded-all-or-in = Ganz oder teilweise erstattet
page-time-ran-out = Zeit abgelaufen
page-seller-gets-email-address = Der Verkäufer erhält Ihre E-Mail-Adresse und sendet Ihnen dieses Ticket. Kommt es zu spät, erhalten Sie Ihr Geld zurück.
page-get-seller-own-code = Sie erhalten den Code des Verkäufers, nicht das Ticket des Veranstalters. Er gilt nur dort, wo der Verkäufer ihn scannt.
count-seconds =
    { $count ->
        [one] { $count } Sekunde
       *[other] { $count } Sekunden
    }
count-minutes =
    { $count ->
        [one] { $count } Minute
       *[other] { $count } Minuten
    }
count-hours =
    { $count ->
        [one] { $count } Stunde
       *[other] { $count } Stunden
    }
count-days =
    { $count ->
        [one] { $count } Tag
       *[other] { $count } Tage
    }
page-show-counted = { $counted } zeigen
time-left = noch { $time }
page-another-buyer-more = noch { $time } für jemand anderen reserviert
page-skip-to-the-content = Zum Inhalt springen
page-sales-pause-moment = Der Verkauf pausiert kurz.
page-may-little-old = Diese Seite ist vielleicht nicht ganz aktuell. Es wird nichts abgebucht, und Ihre Reservierungen bleiben bestehen.
look-again = Neu laden
page-prices-all-in-no = Alle Preise sind Endpreise, ohne weitere Gebühren.
page-orders-and-refunds = Bestellungen und Erstattungen
page-check-a-ticket = Ticket prüfen
help-contact = Hilfe: { $contact }
terms = AGB
privacy = Datenschutz
legal-notice = Impressum
sell-tickets = Tickets verkaufen
page-organise-an-event = Veranstaltung anbieten
page-cannot-reached-at-moment = Wir sind gerade nicht erreichbar.
page-continues-by-itself = Diese Seite macht von selbst weiter. Ihre Eingaben und Reservierungen bleiben bestehen.
main = Hauptmenü
my-tickets = Meine Tickets
operate = Betrieb
sell = Verkauf
menu = Menü
back-office = Verwaltung
my-orders = Bestellungen
sign-up = Registrieren
language = Sprache
page-which-of-the-two = Welche der beiden?
page-before-clocks-go-back = Vor der Zeitumstellung
page-after-clocks-go-back = Nach der Zeitumstellung
history = Verlauf
page-log-entry-index = Protokolleintrag { $index }
other-dates = Weitere Termine:
sold-out-sold-out = ausverkauft
count-more =
    { $count ->
        [one] { $count } weiterer
       *[other] { $count } weitere
    }
page-how-many-tickets = Wie viele Tickets?
copied = Kopiert

## The front page

home-write-day-such-as = Geben Sie ein Datum wie 2027-07-25 ein
home-last-day-before-first = Der letzte Tag liegt vor dem ersten
home-what-s-on = Programm
results = Ergebnisse
home-results-for-words = Ergebnisse für „{ $words }“
count-events =
    { $count ->
        [one] { $count } Veranstaltung
       *[other] { $count } Veranstaltungen
    }
home-count-events-for-words =
    { $count ->
        [one] { $count } Veranstaltung für „{ $words }“
       *[other] { $count } Veranstaltungen für „{ $words }“
    }
search-events = Veranstaltungen suchen
home-event-artist-team-venue = Titel, Künstler, Team, Ort
search = Suchen
home-filter-by-date-city = Nach Datum, Stadt oder Preis filtern
from = Von
until = Bis
city = Stadt
any = Alle
lowest-price = Mindestpreis
highest-price = Höchstpreis
currency = Währung
apply = Anwenden
home-nothing-found-so-far = Bisher nichts gefunden
home-there-more-search-through = Es gibt noch mehr zu durchsuchen.
nothing-found = Nichts gefunden
home-try-fewer-words-or = Versuchen Sie weniger Wörter oder andere Filter.
home-show-all-events = Alle Veranstaltungen anzeigen
home-nothing-on-sale-yet = Noch ist nichts im Verkauf
home-as-soon-as-ticket = Sobald ein Ticket erhältlich ist, erscheint es hier.
home-create-an-event = Veranstaltung anlegen
home-sell-a-ticket = Ein Ticket verkaufen
home-buyers-hold-tickets-not = Diese Tickets sind reserviert, aber noch nicht bezahlt. Öffnen Sie eines, um die Frist zu sehen und sich anzustellen.
single-tickets = Einzelne Tickets
home-more-on-sale-than = Es gibt mehr, als diese Liste zeigen kann. Suchen Sie nach Ihrer Veranstaltung.
pages = Seiten
home-back-first-page = Zur ersten Seite
more = Mehr

## Events and their seats

money = { $number } { $symbol }
event-first-and-next = { $first } und { $next }
place-section = Block { $section }
place-section-row-seats =
    { $count ->
        [one] { $section }, Reihe { $row }, Platz { $seats }
       *[other] { $section }, Reihe { $row }, Plätze { $seats }
    }
place-section-row = { $section }, Reihe { $row }
place-section-seats =
    { $count ->
        [one] { $section }, Platz { $seats }
       *[other] { $section }, Plätze { $seats }
    }
place-row-seats =
    { $count ->
        [one] Reihe { $row }, Platz { $seats }
       *[other] Reihe { $row }, Plätze { $seats }
    }
place-row = Reihe { $row }
place-seats =
    { $count ->
        [one] Platz { $seats }
       *[other] Plätze { $seats }
    }
event-no-refunds = Für diese Veranstaltung gibt es keine Erstattung.
event-can-request-refund-until = Sie können bis { $end } eine Erstattung beantragen.
event-organiser-decides-each-refund = Der Veranstalter entscheidet über jede Erstattung.
event-doors-open-clock = Einlass { $clock }
event-presented-by-organiser = Präsentiert von { $organiser }
organiser-no-coming-events = Zurzeit sind keine Veranstaltungen angekündigt.
organiser-legal-details = Angaben zum Veranstalter
ends-end = Ende { $end }
event-doors-ends-end = { $doors }, Ende { $end }
event-code-from-seller-not = Dieser Code stammt vom Verkäufer, nicht vom Veranstalter. Er gilt nur dort, wo der Verkäufer ihn scannt.
zone = (Zeitzone { $city })
few-left = Nur noch wenige
event-no-tickets-on-sale = Keine Tickets im Verkauf
sold-out = Ausverkauft
event-sold-out-for-now = Derzeit ausverkauft
event-was-start-at-place = Zuvor: { $start }, { $place }
was-start = Zuvor: { $start }
event-was-at-place = Zuvor: { $place }
was-name = Zuvor: „{ $name }“
free-tickets = Kostenlose Tickets
from-price = ab { $price }
draft = Entwurf
event-on-sale-from-day = Verkauf ab { $day }, { $clock }
event-not-on-sale-yet = Noch nicht im Verkauf
event-the-sale-has-ended = Der Verkauf ist beendet
event-not-for-sale = Nicht erhältlich
event-choose-at-least-one = Wählen Sie mindestens ein Ticket.
event-code-not-valid-event = Dieser Code gilt nicht für diese Veranstaltung.
event-too-many-wrong-codes = Aus Ihrem Netz kamen zu viele falsche Codes. Versuchen Sie es in einigen Minuten erneut.
lowest-each = je { $lowest }
event-lowest-to-highest-each = je { $lowest } bis { $highest }
event-you-sell-it = Sie verkaufen es
event-it-is-your-turn = Sie sind dran
event-your-place-in-line = Ihr Platz in der Warteschlange
event-go-on-order = Bestellung fortsetzen
event-price-changed-meanwhile-nothing = Der Preis hat sich geändert. Noch ist nichts reserviert: Dies sind die aktuellen Preise
from-time = Ab { $time }
entry-time = Einlass { $time }
add-on-no-admission = Extra, kein Einlass
event-add-ons = Extras
event-add-on-needs-ticket = Ein Extra ist kein Ticket für die Veranstaltung. Wählen Sie es zusammen mit einem Ticket oder nach dem Kauf eines Tickets.
event-on-sale-until = Im Verkauf bis { $time }
event-add-on-limit = „{ $name }“ ist auf { $max } pro Person begrenzt, und Sie haben bisher { $held }.
event-sale-of-name-has-ended = Der Verkauf von „{ $name }“ ist beendet.
event-only-count-left-together = Diese Kategorien teilen sich ihre Plätze. Für Ihre Auswahl insgesamt noch frei: { $count }.
event-all-days = Alle Tage
order-see-add-ons = Extras zu dieser Veranstaltung ansehen
event-no-longer-on-sale = Nicht mehr im Verkauf
event-only-left-at-price = Nur noch { $count } zu diesem Preis
until-time = Bis { $time }
event-first-then-next = { $first }, dann { $next }
later-prices = Später: { $prices }
event-chose-prices-tickets = Sie haben { $count } Preise für { $tickets } Tickets gewählt
event-choose-one-categories = Wählen Sie eine Kategorie
event-choose-to-count-tickets = Wählen Sie 1 bis { $count } Tickets
event-holds-other-order = Für Sie ist noch reserviert: { $order }. Um auch diese Bestellung zu behalten, <link>bezahlen Sie sie zuerst</link>.
event-release-other-order = Freigeben und stattdessen diese Tickets nehmen
event-pay-or-release-other = Nichts wurde geändert. Bezahlen Sie zuerst Ihre andere Bestellung, oder stimmen Sie ihrer Freigabe zu
event-seats-alone-for-now = Plätze aus dem Saalplan lassen sich derzeit nicht zusammen mit anderen Tickets bestellen. Bestellen Sie die Plätze allein, oder wählen Sie statt der Plätze eine Anzahl
event-field-or-stage = Spielfeld oder Bühne
stage = Bühne
event-nearer-to-the-front = Weiter vorn
further-back = Weiter hinten
previous-sections = Vorherige Blöcke
more-sections = Weitere Blöcke
all-sections = Alle Blöcke
event-choose-at-most-count-seats =
    { $count ->
        [one] Sie können nur { $count } Platz wählen. Wählen Sie ihn ab, um einen anderen zu wählen.
       *[other] Sie können höchstens { $count } Plätze wählen. Wählen Sie einen ab, um einen anderen zu wählen.
    }
event-limit-counts-seats-and-standing = Sitzplätze und Stehplätze zählen zusammen, und die Höchstzahl pro Person ist { $count }.
event-only-single-seats-left = Nur noch Einzelplätze
event-at-most-count-seats = Höchstens { $count } Plätze nebeneinander
event-only-count-left = Nur noch { $count }
event-price-changed-meanwhile-nothing-held = Ein Preis hat sich geändert. Noch ist nichts reserviert: Dies sind die aktuellen Preise.
event-another-buyer-moment-faster = Jemand war etwas schneller. Es ist nichts reserviert.
event-another-buyer-moment-faster-nothing = Jemand war etwas schneller. Noch ist nichts reserviert: Diese Plätze sind übrig.
event-changed-since-link = Diese Veranstaltung hat sich geändert, seit Ihr Link erstellt wurde. Prüfen Sie Datum und Ort.
event-not-on-sale = Nicht im Verkauf
other-seats = Weitere Plätze
event-count-free-from-price = { $count } frei, ab { $price }
event-another-buyer-faster-nothing = Jemand war schneller, daher ist noch nichts reserviert. Wählen Sie andere Plätze.
event-another-buyer-faster-nothing-held = Jemand war schneller, daher ist noch nichts reserviert. Wir haben die nächstgelegenen vergleichbaren Plätze gewählt: { $place }.
event-choose-at-least-one-seat = Wählen Sie mindestens einen Platz
standard = Normalpreis
event-one-less-label = Eins weniger: { $label }
event-one-more-label = Eins mehr: { $label }
your-seats = Ihre Plätze
event-price-of-place = Preis für { $place }
continue = Weiter
resale-tickets = Tickets im Weiterverkauf
the-event = Zur Veranstaltung
event-no-resale-tickets-at = Derzeit keine Tickets im Weiterverkauf
event-doors-open-at-clock = Einlass ab { $clock }
also-on = Auch am
more-dates = Mehr Termine
event-tickets-no-longer-valid = Die Tickets sind nicht mehr gültig. Wer bezahlt hat, erhält automatisch sein Geld zurück und eine E-Mail.
about = Info
other-dates-other-dates = Weitere Termine
all-dates = Alle Termine
event-all-dates-of-name = Alle Termine von { $name }
event-there-no-further-dates = Es gibt keine weiteren Termine.
later-dates = Spätere Termine
calendar-monday = Mo
calendar-tuesday = Di
calendar-wednesday = Mi
calendar-thursday = Do
calendar-friday = Fr
calendar-saturday = Sa
calendar-sunday = So
calendar-earlier-month = Früherer Monat
calendar-later-month = Späterer Monat
calendar-choose-another-day = Dieser Tag ist nicht mehr im Verkauf. Wählen Sie einen anderen Tag.
calendar-full = Voll
calendar-closed = Kein Einlass
calendar-times-on-day = Uhrzeiten am { $day }
event-set-price-for-people = { $price } für { $count } Personen
event-dates-that-match = Termine zu Ihrer Suche
event-code-valid-applied = Ihr Code { $valid } ist eingelöst.
event-code-has-ended = Dieser Code gilt nicht mehr.
event-code-used-up = Dieser Code ist aufgebraucht. Falls er in Ihrer offenen Bestellung steckt, schließen Sie diese ab oder geben Sie sie frei.
event-discount-for-count =
    { $count ->
        [one] Er gilt für ein Ticket.
       *[other] Er gilt für bis zu { $count } Tickets.
    }
event-instead-of = statt
event-price-instead-of = { $price } statt { $before }
event-code-not-for-waiting = Ihr Code gilt nicht für Tickets von der Warteliste.
order-code-lowers-nothing = Dieser Code senkt den Preis dieser Tickets nicht.
order-code-after-turn = Der Code wurde nicht angewendet, weil Sie im Warteraum nicht mehr an der Reihe sind. Zahlen Sie diesen Preis, oder geben Sie die Tickets frei und stellen Sie sich erneut an.
order-code-after-price-change = Seit der Auswahl dieser Tickets hat sich ein Preis geändert, daher lässt sich der Code nicht mehr anwenden. Die Tickets bleiben zum hier gezeigten Preis reserviert.
discount-name = Rabatt: { $name }
remove-it = Entfernen
event-do-code = Haben Sie einen Code?
code = Code
event-takes-place-at-several = Sie findet zu dieser Zeit an mehreren Orten statt.
event-nothing-on-sale-date = Für den Termin in Ihrem Link gibt es keine Tickets, aber für diese.
zoom-out = Verkleinern
event-tap-map-zoom-in = Zum Vergrößern auf den Plan tippen.
zoom-in = Vergrößern
event-map-of-the-sections = Plan der Blöcke
event-organiser-plan-venue = Der Saalplan des Veranstalters
event-choose-a-section = Wählen Sie einen Block.
sections = Blöcke
count-free = { $count } frei
event-skip-the-seats = Plätze überspringen
seat-map = Sitzplan
seats = Plätze
row-name = Reihe { $name }
seat-label = Platz { $label }
event-sections-drawn-one-below = Die Blöcke stehen hier untereinander, nicht so wie im Saal.
kept-back = Zurückgehalten
taken = Belegt
also-chosen = Außerdem gewählt
event-chosen-so-far = Bisher gewählt
event-plan-of-the-venue = Saalplan
event-tickets-not-sold-by = Diese Tickets verkauft nicht der Veranstalter. Andere bieten sie hier an.
event-offer-own-code = Code des Verkäufers, kein Ticket des Veranstalters
event-offer-sent-by-seller = Wird Ihnen vom Verkäufer zugesandt
event-wait-in-line-seat = Für den gewählten Platz anstellen
event-choose-seats-on-map = Plätze im Plan wählen
event-filter-by-section-or = Nach Block oder Preis filtern
event-filter-by-price = Nach Preis filtern
show-these = Anzeigen
event-no-two-seats-together = Es gibt keine zwei Plätze nebeneinander mehr
event-no-seats-together-left = Es gibt keine { $count } Plätze nebeneinander mehr
event-try-fewer-hold-second = Wählen Sie weniger und reservieren Sie danach eine zweite Gruppe.
event-no-such-seats-left = Solche Plätze gibt es nicht mehr
event-try-another-section-higher = Versuchen Sie einen anderen Block, einen höheren Preis oder weniger Plätze.
event-count-together-cheapest-first =
    { $count ->
        [one] Günstigste zuerst
       *[other] { $count } nebeneinander, günstigste zuerst
    }
event-cheapest-choose-section-see = Dies sind die { $count } günstigsten. Wählen Sie einen Block, um andere zu sehen.
event-sell-ticket-event = Ticket für diese Veranstaltung verkaufen
event-only-staff-see-draft = Nur Sie und Ihr Team sehen diesen Entwurf.
event-you-organise-this-event = Sie sind der Veranstalter.
manage-it = Verwalten
event-buyers-hold-last-tickets = Die letzten Tickets sind reserviert. Unbezahlte kommen zurück.
event-on-waiting-list = Sie stehen auf der Warteliste
event-when-tickets-come-back = Wenn Tickets frei werden und Sie dran sind, reservieren wir sie und schreiben Ihnen.
event-leave-the-waiting-list = Warteliste verlassen
event-or-choose-on-map = Oder im Plan wählen
prices = Preise
event-no-fees-held-while = Keine Gebühren. Reserviert, während Sie bezahlen.
event-prices-include-tax = Preise inkl. MwSt.
event-sign-in-to-buy = Zum Kaufen anmelden
event-needs-account-confirmed = Für diese Veranstaltung brauchen Sie ein Konto mit bestätigter E-Mail-Adresse.
event-wait-tickets-come-back = Auf frei werdende Tickets warten
event-number-of-tickets = Anzahl der Tickets
category = Kategorie
category-number = Kategorie { $number }
standing = Stehplatz
reduced = Ermäßigt
event-join-the-waiting-list = Auf die Warteliste
event-sign-in-join-waiting = Für die Warteliste anmelden
event-choose-your-seats = Wählen Sie Ihre Plätze
event-from-buyers-who-cannot = Von Käufern, die verhindert sind, höchstens zum Originalpreis. Sie erhalten einen neuen Code, der alte gilt nicht mehr.
event-choose-resale-tickets = Tickets im Weiterverkauf wählen
event-hold-resale-tickets = Diese Tickets reservieren
event-more-resale-tickets = Mehr im Weiterverkauf
event-seats-for-name = Plätze für { $name }
event-back-to-the-event = Zurück zur Veranstaltung
event-choose-price-each-seat = Wählen Sie für jeden Platz einen Preis. Noch ist nichts reserviert.
event-choose-a-section-a-section = Wählen Sie einen Block
event-wait-seats-come-back = Auf frei werdende Plätze warten
event-let-us-find-best = Beste Plätze finden lassen
event-sell-all-left = Alle übrigen Tickets verkaufen Sie
event-nobody-else-ticket-event = Niemand sonst bietet Tickets für diese Veranstaltung an.
event-tickets-refunded-or-newly = Erstattete und neu angebotene Tickets erscheinen hier.
event-buyers-hold-last-tickets-not =
    { $count ->
        [one] Das letzte Ticket ist reserviert, aber noch nicht bezahlt. Ein unbezahltes Ticket geht an die erste Person in seiner Warteschlange.
       *[other] Die letzten { $count } Tickets sind reserviert, aber noch nicht bezahlt. Ein unbezahltes Ticket geht an die erste Person in seiner Warteschlange.
    }
event-wait-in-line = Anstellen
event-held-until-time = reserviert bis { $time }
event-count-in-line = { $count } in der Warteschlange
event-join-the-line = Anstellen
event-count-them = Dies sind { $count } davon.
event-price-of-seat = Preis für { $seat }
event-another-buyer-just-taken = Gerade von jemand anderem reserviert: { $seats }.
event-tickets-left =
    { $count ->
        [one] Noch { $count } Ticket. Wir reservieren, während Sie bezahlen.
       *[other] Noch { $count } Tickets. Wir reservieren, während Sie bezahlen.
    }
event-at-least-left = Noch mindestens { $count } Tickets. Wir reservieren, während Sie bezahlen.

## Single tickets

ticket-the-event-has-begun = Die Veranstaltung hat begonnen
available = Verfügbar
ticket-kept-next-in-line = Für Wartende reserviert
sold = Verkauft
ticket-refunded-off-sale = Erstattet, nicht im Verkauf
off-sale = Nicht im Verkauf
ticket-on-sale = Ihr Ticket ist im Verkauf.
ticket-your-changes-are-saved = Ihre Änderungen sind gespeichert.
ticket-you-are-in-line = Sie stehen in der Warteschlange.
ticket-left-line = Sie haben die Warteschlange verlassen.
ticket-will-email-when-price = Wir schreiben Ihnen, wenn sich der Preis ändert.
ticket-will-hear-no-more = Sie erhalten keine Nachrichten mehr zu diesem Preis.
ticket-off-sale-or = Das Ticket ist nicht mehr im Verkauf, sobald es niemand reserviert hat.
ticket-new-price-set = Der neue Preis ist gespeichert.
ticket-your-ticket-is-saved = Ihr Ticket ist gespeichert.
ticket-the-price-has-changed = Der Preis hat sich geändert
you-saw = Bisher
ticket-it-costs-now = Jetzt
ticket-nothing-held-nothing-charged = Es ist nichts reserviert oder abgebucht. Möchten Sie es zum neuen Preis?
ticket-buy-for-price = Für { $price } kaufen
no-thanks = Nein, danke
all-events = Alle Veranstaltungen
starts = Beginn
ticket-on-sale-until = Im Verkauf bis
ticket-more-seats-event = Weitere Plätze dieser Veranstaltung
ticket-price-and-purchase = Preis und Kauf
ticket-all-in-no-fees = Endpreis, ohne weitere Gebühren.
ticket-not-sold-by-event = Dieses Ticket verkauft nicht der Veranstalter. Jemand anderes bietet es hier an.
ticket-from-buyer-who-cannot = Von einem Käufer, der verhindert ist, höchstens zum Originalpreis.
ticket-manage-the-event = Veranstaltung verwalten
ticket-this-ticket-is-yours = Dieses Ticket gehört Ihnen.
ticket-you-hold-this-ticket = Sie haben dieses Ticket reserviert.
ticket-go-on-to-pay = Weiter zum Bezahlen
ticket-event-begun-nobody-can = Die Veranstaltung hat begonnen, daher ist dieses Ticket nicht mehr erhältlich.
ticket-sale-ended-nobody-can = Der Verkauf ist beendet, und dieses Ticket ist nicht mehr erhältlich.
ticket-see-other-tickets = Andere Tickets ansehen
ticket-seller-no-longer-here = Der Verkäufer ist nicht mehr hier, daher ist dieses Ticket nicht erhältlich.
ticket-buy-tickets-event = Tickets für diese Veranstaltung kaufen
ticket-buy-ticket-price = Dieses Ticket für { $price } kaufen
ticket-held-while-pay-nothing = Es ist reserviert, während Sie bezahlen. Vorher wird nichts abgebucht.
ticket-another-buyer-has-it = Jemand anderes hat es.
ticket-sold-refunded-not-on = Es wurde verkauft und erstattet und ist derzeit nicht im Verkauf.
ticket-seller-taken-off-sale = Der Verkäufer hat es aus dem Verkauf genommen.
ticket-stop-telling-me-about = Preis nicht mehr beobachten
ticket-tell-me-when-price = Bei Preisänderung benachrichtigen
ticket-nearest-seats-on-sale = Nächstgelegene freie Plätze
ticket-it-is-your-turn = Sie sind dran.
ticket-kept-more = Das Ticket ist noch { $time } für Sie reserviert.
ticket-number-in-line = Sie sind <strong>Nummer { $position }</strong> von { $count } in der Warteschlange.
ticket-another-buyer-until = Es ist bis { $time } für jemand anderen reserviert.
ticket-if-released-first-in = Wird es frei, wird es der ersten Person in der Warteschlange angeboten. Niemand sonst kann es dann kaufen.
ticket-leave-the-line = Warteschlange verlassen
ticket-lose-place-if-join = Sie verlieren Ihren Platz. Stellen Sie sich erneut an, stehen Sie hinten.
leave = Verlassen
ticket-held-by-another-buyer = Bis { $time } für jemand anderen reserviert. Ist es dann nicht bezahlt, geht es an die erste Person in der Warteschlange.
ticket-held-by-another-buyer-if = Für jemand anderen reserviert. Wird es nicht rechtzeitig bezahlt, geht es an die erste Person in der Warteschlange.
ticket-count-people-in-line =
    { $count ->
        [one] Eine Person wartet.
       *[other] { $count } Personen warten.
    }
ticket-you-sell-this-ticket = Sie verkaufen dieses Ticket.
ticket-event-begun-nobody-can-buy = Die Veranstaltung hat begonnen, daher ist es nicht mehr erhältlich. Um es trotzdem zu verkaufen, erlauben Sie den Verkauf nach Beginn.
ticket-sale-ended-sell-all = Der Verkauf ist beendet. Um es trotzdem zu verkaufen, legen Sie ein späteres Ende fest.
ticket-from-next-release-on = Sobald es wieder frei ist, kostet es { $next_price }.
edit = Bearbeiten
ticket-correct-date-place-or = Datum, Ort oder Titel korrigieren
ticket-set-its-next-price = Nächsten Preis festlegen
ticket-next-price-in-currency = Nächster Preis in { $currency }
ticket-buyer-holds-ticket-at = Das Ticket ist zum heutigen Preis reserviert. Der nächste Preis gilt, sobald es wieder frei ist. Ein leeres Feld behält den heutigen.
ticket-is-the-price-right = Stimmt der Preis?
ticket-if-press-button-below = Wenn ja, drücken Sie die Schaltfläche noch einmal.
set = Festlegen
ticket-take-it-off-sale = Aus dem Verkauf nehmen
ticket-nobody-can-buy-any = Niemand kann es dann noch kaufen.
ticket-buyer-who-holds-may = Wer es reserviert hat, kann es noch kaufen. Wird es frei, ist es nicht mehr im Verkauf.
ticket-take-off-sale = Aus dem Verkauf nehmen
ticket-buyer-got-money-back = Der Käufer hat sein Geld zurückerhalten. Der Platz bleibt gesperrt, bis Sie ihn wieder anbieten.
ticket-it-is-off-sale = Es ist nicht im Verkauf.
ticket-leave-empty-keep = Lassen Sie das Feld leer, um { $price } zu behalten.
ticket-put-on-sale-again = Wieder anbieten
ticket-all-your-sales = Alle Ihre Verkäufe
listing-face-value = Originalpreis { $amount }
listing-sellers-note = Hinweis des Verkäufers
listing-bought-as = Gekauft haben Sie: { $tickets }.
listing-stranded = Dieses Ticket kann zurzeit niemand kaufen. Seine Veranstaltung wurde mit einer anderen zusammengelegt, und der Shop muss es erst übertragen.
listing-not-adjacent = Nicht nebeneinander
listing-no-offer-for-number = Kein Angebot hat diese Anzahl von Tickets
listing-held-come-back = Die letzten Tickets sind reserviert und noch nicht bezahlt. Was nicht rechtzeitig bezahlt wird, kommt wieder in den Verkauf. Schauen Sie dann noch einmal vorbei.
listing-withdrawn-by-shop = Vom Shop zurückgezogen
listing-others-or-last = { $others } oder { $last }
listing-sold-only-in-quantities = Der Verkäufer gibt diese Tickets nur in dieser Anzahl ab: { $quantities }.
listing-try-quantities = Manche Verkäufer geben ihre Plätze nur zusammen ab. Mögliche Anzahl: { $quantities }.
listing-others-are-ticked = Noch ist nichts reserviert. Wir haben die übrigen Plätze des Verkäufers für Sie angekreuzt.
listing-buy-count-for-total = { $count } Tickets für { $total } kaufen
listing-no-line = Keine Warteschlange
listing-held-without-line = Für jemand anderen reserviert. Wird es nicht rechtzeitig bezahlt, ist es wieder im Verkauf. Für zusammen angebotene Tickets gibt es keine Warteschlange.
listing-change-all = Das ganze Angebot ändern
listing-change-and-relist = Zuerst Hinweis oder Originalpreis ändern
listing-manage-as-operator = Als Betreiber verwalten

## The waiting room

room-opens-with-the-sale = Öffnet zum Verkaufsstart
room-letting-people-in = Einlass läuft
room-paused-no-ticket-free = Pausiert: kein Ticket frei
closed = Geschlossen
room-turn-over-join-waiting = Ihre Zeit ist abgelaufen; betreten Sie den Warteraum erneut
room-under-a-minute = Unter einer Minute
room-wait-unknown = Noch offen
count-min = { $count } Min.
waiting-room = Warteraum
room-tickets-event-sold-through = Tickets für diese Veranstaltung werden über einen Warteraum verkauft.
room-everybody-who-joins-before = Wer vor dem Verkaufsstart kommt, erhält seinen Platz per Los. Früher da zu sein bringt dabei keinen Vorteil.
room-sale-open-people-let = Der Verkauf läuft. Es geht in der Reihenfolge der Ankunft weiter.
room-sign-in-to-join = Anmelden und anstellen
room-join-the-waiting-room = Warteraum betreten
room-sale-needs-account-confirmed = Sie brauchen ein Konto mit bestätigter E-Mail-Adresse, das vor dem { $time } erstellt wurde.
room-sale-needs-account-confirmed-email = Sie brauchen ein Konto mit bestätigter E-Mail-Adresse.
room-account-one-place-however = Ein Konto hat einen Platz, egal mit wie vielen Geräten.
room-in-draw = Sie nehmen an der Auslosung teil
room-places-drawn-when-sale = Die Plätze werden zum Verkaufsstart ausgelost. Alle, die bis dahin da sind, haben dieselbe Chance.
room-you-are-in-line = Sie stehen in der Warteschlange
room-ahead-of-you-about = Vor Ihnen, etwa
estimated-wait = Wartezeit, etwa
tickets-left = Tickets übrig
room-no-ticket-free-at = Gerade ist kein Ticket frei. Unbezahlte kommen zurück, und Sie behalten Ihren Platz.
room-go-on-within-then = Machen Sie innerhalb von { $duration } weiter. Danach haben Sie 10 Minuten für die Auswahl.
choose-tickets = Tickets wählen
room-all-tickets-sold-there = Alle Tickets sind verkauft. Sie brauchen nicht länger zu warten.
room-see-other-events = Andere Veranstaltungen ansehen
room-keep-page-open-updates = Lassen Sie diese Seite offen: Sie aktualisiert sich selbst. Ihr Platz ist in diesem Browser gespeichert, Neuladen hilft und schadet also nicht.
room-how-can-i-check = Wie prüfe ich, ob die Auslosung fair ist?
room-draw-follows-from-secret = Die Auslosung folgt aus einer geheimen Zahl, die vorab feststand und zum Verkaufsstart veröffentlicht wird. Dies ist ihr Fingerabdruck (SHA-256):
room-draw-sale-postponed-after = Dies ist Auslosung { $draw }, weil der Verkauf nach seinem Start verschoben wurde. Alle Bisherigen nehmen wieder teil.
room-anybody-can-check-public = Mit diesem Befehl kann jeder <link>das öffentliche Protokoll</link> und Ihren Platz darin prüfen:
room-anybody-can-check-public-record = Mit diesem Befehl kann jeder <link>das öffentliche Protokoll</link> prüfen:
room-everybody-who-joins-before-sale = Wer vor dem Verkaufsstart kommt, erhält seinen Platz per Los.
room-tickets-event-sold-through-waiting = Tickets für diese Veranstaltung werden über einen Warteraum verkauft. Sie wählen, wenn Sie dran sind.
room-on-sale-from-time = Verkauf ab { $time }
room-sale-opens-in-time = Noch { $time } bis zum Verkaufsstart.
room-many-people-joining-right = Gerade kommen sehr viele. Diese Seite versucht es von selbst weiter.
room-time-left-choose-tickets = noch { $time } für die Auswahl

## Orders, payments and refunds

complimentary = Freikarte
cash = Bar
card-terminal = Kartenterminal
invoice = Rechnung
paid-to-the-organiser = Beim Veranstalter bezahlt
card-online = Online
no-name = Ohne Namen
order-refund-asked-for = Erstattung beantragt
refund-granted = Erstattung gewährt
order = Bestellung
order-event-count-tickets = { $event } · { $count } Tickets
order-title-and-count-more =
    { $count ->
        [one] { $title } und { $count } weiteres
       *[other] { $title } und { $count } weitere
    }
order-refunded-by-the-bank = Von der Bank erstattet
not-paid = Nicht bezahlt
ended = Beendet
order-payment-not-collected-yet = Zahlung noch nicht eingezogen
ran-out = Abgelaufen
order-waiting-for-payment = Zahlung ausstehend
order-waiting-for-the-bank = Warten auf die Bank
partly-refunded = Teilweise erstattet
confirmed = Bestätigt
on-invoice = Auf Rechnung
paid = Bezahlt
refunded = Erstattet
order-cancelled-by-you = Von Ihnen storniert
payment-declined = Zahlung abgelehnt
order-ticket-taken-off-sale = Ein Ticket wurde zurückgezogen
order-released-by-an-operator = Vom Betreiber freigegeben
cancelled = Abgesagt
order-price-below-least-card = Die Summe liegt unter dem Mindestbetrag, den dieser Shop abbuchen kann. Mit mehr Tickets oder ohne Rabatt kann die Bestellung gelingen.
order-price-above-most-card = Der Preis liegt über dem Höchstbetrag für Kartenzahlungen. Der Verkäufer muss ihn ändern.
order-no-card-can-charged = Dieser Preis lässt sich nicht mit Karte zahlen. Der Verkäufer muss ihn ändern.
order-card-cannot-used-purchase = Die Karte kann für diesen Kauf nicht verwendet werden.
order-account-not-enough-money = Das Konto ist nicht ausreichend gedeckt.
order-the-card-has-expired = Die Karte ist abgelaufen.
order-security-code-wrong = Die Prüfnummer ist falsch.
order-postal-code-wrong = Die Postleitzahl ist falsch.
order-way-to-pay-has-expired = Dieses Zahlungsmittel ist abgelaufen.
order-bank-could-not-reached = Die Bank war nicht erreichbar. Versuchen Sie es gleich noch einmal.
order-bank-could-not-process = Die Bank konnte die Zahlung nicht verarbeiten.
order-card-used-too-often = Die Karte wurde in kurzer Zeit zu oft verwendet.
order-bank-wants-ask-which = Ihre Bank verlangt eine Bestätigung, die hier nicht möglich ist. Versuchen Sie eine andere Karte.
order-were-not-confirmed-as = Sie wurden nicht als Karteninhaber bestätigt.
order-bank-gave-no-reason = Die Bank hat keinen Grund genannt.
withdrawn = Zurückgezogen
invoice-cancelled = Rechnung storniert
under-review = Wird geprüft
order-waits-for-the-dispute = Wartet auf die Reklamation
order-delayed-by-the-shop = Vom Shop verzögert
order-owed-by-box-office = Von der Kasse geschuldet
order-on-its-way = Unterwegs
order-nothing-to-pay-back = Nichts zu erstatten
order-repaid-by-box-office = An der Kasse erstattet
order-paid-in-another-way = Auf anderem Weg gezahlt
order-returned-by-the-bank = Von der Bank zurückgebucht
order-did-not-arrive = Nicht angekommen
order-the-whole-order = Die ganze Bestellung
order-part-price = Ein Teil des Preises
resold-tickets = Weiterverkauft: { $tickets }
order-event-cancelled-tickets = Veranstaltung abgesagt: { $tickets }
order-waits-until-bank-decided = Sie erfolgt erst, wenn Ihre Bank über Ihre Reklamation entschieden hat.
order-refund-waits-for-seller = Sie ist noch nicht ausgezahlt, weil das Geld erst vom Verkäufer zurückkommen muss. Sie müssen nichts tun.
order-delayed-on-side-not = Sie verzögert sich bei uns und hat Ihre Bank noch nicht erreicht.
order-if-paid-invoice-please = Wenn Sie die Rechnung bezahlt haben, wenden Sie sich bitte mit Ihrer Bestellnummer an ihn.
order-bought-at-box-office = Sie haben an der Kasse gekauft. Bitte wenden Sie sich mit Ihrer Bestellnummer dorthin.
order-may-take-bank-few = Die Gutschrift bei Ihrer Bank kann einige Tage dauern.
order-enter-your-name = Geben Sie Ihren Namen ein
order-name-on-the-ticket = Name auf dem Ticket
order-ticket-number = Ticket { $number }
order-add-on-number = Extra { $number }
order-optional = (optional)
order-tick-this-to-continue = Kreuzen Sie dies an, um fortzufahren.
order-names-and-answers = Namen und Angaben
order-save-the-answers = Angaben speichern
order-answers-are-saved = Die Angaben sind gespeichert.
order-receipt-needs-correction = Das Speichern ändert den <link>Beleg</link> nicht. Dafür muss der Veranstalter danach „Beleg berichtigen“ wählen.
order-has-no-questions = Der Veranstalter hat zu dieser Bestellung keine Fragen.
order-terms-no-withdrawal = Es gelten die AGB, und für Tickets mit festem Termin besteht kein Widerrufsrecht.
order-can-request-refund-after = Nach dem Kauf können Sie eine Erstattung beantragen. Der Verkäufer entscheidet.
order-only-shop-refuses-refund = Nach dem Kauf können Sie eine Erstattung beantragen. Ablehnen kann sie nur der Shop.
order-sold-by-name = Verkauf durch <name>{ $name }</name>.
order-sold-by-private-reseller = Privater Weiterverkauf.
order-sold-by-the-organiser = Verkauf durch den Veranstalter.
order-sold-by-private-seller = Privatverkauf, nicht durch den Veranstalter.
order-date-on-cancelled = Der Termin am { $time } ist abgesagt
order-name-is-cancelled = { $name } ist abgesagt
order-this-event-is-cancelled = Diese Veranstaltung ist abgesagt
pays = Zahlt
is-declined = Wird abgelehnt
order-too-little-money-on = Ist nicht gedeckt
order-asks-confirm-at-bank = Verlangt eine Bestätigung bei der Bank
order-pays-but-bank-takes = Zahlt, aber die Bank lässt sich Zeit
order-you-have-more-time = Sie haben mehr Zeit.
order-tickets-released-nothing-charged = Die Tickets sind freigegeben. Es wurde nichts abgebucht.
order-address-corrected-tickets-on = Die Adresse ist korrigiert, und Ihre Tickets sind dorthin unterwegs.
order-your-name-is-saved = Ihr Name ist gespeichert.
order-not-enough-tickets-were = Zum niedrigsten Preis gab es nicht mehr genug Tickets. Für die übrigen gilt der nächste.
order-best-seats-changed-while = Die besten Plätze haben sich inzwischen geändert. Wir haben die besten freien zum selben Preis reserviert.
order-the-payment-was-declined = Die Zahlung wurde abgelehnt.
order-address-change-first = Diese Adresse haben wir bereits. Ändern Sie sie zuerst.
order-tick-at-least-one = Markieren Sie mindestens ein Ticket.
order-number-made-time = Bestellung { $number } vom { $time }
order-the-organiser-repays-you = Der Veranstalter erstattet Ihnen das Geld
order-refund-on-way = Ihre Erstattung ist unterwegs
order-tickets-no-longer-valid =
    { $count ->
        [one] Das Ticket ist nicht mehr gültig.
       *[other] Die Tickets sind nicht mehr gültig.
    }
order-bank-given-money-back = Ihre Bank hat Ihnen das Geld zurückgegeben
order-this-order-has-ended = Diese Bestellung ist beendet
order-import-undone = Der Veranstalter hat den Import dieser Tickets zurückgenommen: { $tickets }. Ihre Codes gelten nicht mehr. An Ihrer Zahlung ändert das nichts. Falls Sie keine neuen Tickets erhalten haben, fragen Sie den Veranstalter.
order-list-refunds-shows-what = Die Liste der Erstattungen zeigt, was mit dem Geld geschehen ist.
order-refund-did-not-arrive = Ihre Erstattung ist nicht angekommen
order-money-came-back-us = Das Geld kam zu uns zurück. Wir wissen davon und senden es erneut.
order-went-back-as-list = Sie haben { $amount } zurückerhalten, wie die Liste der Erstattungen zeigt.
order-went-back-card-paid = Wir haben { $amount } über Ihr Zahlungsmittel erstattet. Die Gutschrift kann einige Tage dauern.
order-tickets-no-longer-yours =
    { $count ->
        [one] Das Ticket gehört nicht mehr Ihnen.
       *[other] Die Tickets gehören nicht mehr Ihnen.
    }
order-refund-did-not-not-arrive = Ihre Erstattung ist nicht angekommen.
order-know-until-sent-again =
    { $count ->
        [one] Wir wissen davon. Bis sie erneut gesendet wird, bleibt Ihr Ticket gültig.
       *[other] Wir wissen davon. Bis sie erneut gesendet wird, bleiben Ihre Tickets gültig.
    }
order-price-cannot-paid-by = Dieser Preis lässt sich nicht mit Karte zahlen
order-nothing-charged-cancel-payment = Es wird nichts abgebucht. Brechen Sie diese Zahlung ab, wenn Sie die Tickets freigeben möchten.
order-cancel-this-payment = Diese Zahlung abbrechen
order-bank-wants-confirm = Ihre Bank bittet um Bestätigung
order-confirm-payment-at-bank =
    { $count ->
        [one] Bestätigen Sie die Zahlung bei Ihrer Bank und kehren Sie dann zurück. Das Ticket bleibt so lange reserviert.
       *[other] Bestätigen Sie die Zahlung bei Ihrer Bank und kehren Sie dann zurück. Die Tickets bleiben so lange reserviert.
    }
order-go-to-the-bank = Zur Bank
order-pay-another-way = Anders bezahlen
order-cancelling-this-payment = Diese Zahlung wird abgebrochen
order-pay-another-way-when-cancelled = Sobald Ihre Bank sie abgebrochen hat, können Sie anders bezahlen. Ist sie schon erfolgt, schließt sie Ihre Bestellung ab.
order-confirm-in-app-until = Falls die App Ihrer Bank nachfragt, bestätigen Sie die Zahlung dort. Ihre Bestellung ist bis { $time } reserviert. Kommt Ihr Geld an, wenn die Tickets schon vergeben sind, erhalten Sie alles zurück.
order-cancelled-at-bank = Sie haben die Zahlung bei Ihrer Bank abgebrochen.
order-unfinished-at-bank = Die Zahlung wurde bei Ihrer Bank abgebrochen oder nicht abgeschlossen.
order-debit-returns = Hat Ihre Bank für diesen Versuch etwas abgebucht, kommt das Geld in einigen Tagen zurück.
order-earlier-payment-unused = Eine frühere Zahlung konnte diese Bestellung nicht abschließen.
order-earlier-payment-open = Ihre Bank bearbeitet noch eine frühere Zahlung für diese Bestellung. Sie müssen also vorerst nicht noch einmal bezahlen. Tun Sie es doch, erhalten Sie eine der beiden Zahlungen zurück. Verschwindet dieser Hinweis, ohne dass Sie Tickets haben, ist jene Zahlung nicht zustande gekommen.
order-late-refund-pending = Sie erhalten { $amount } auf dem Weg zurück, auf dem Sie bezahlt haben. Sobald das Geld unterwegs ist, bekommen Sie eine E-Mail.
order-other-payment-open = Ihre Zahlung für eine frühere Bestellung ist noch offen. Wenn Sie auch hier bezahlen, können beide Bestellungen zustande kommen, und Sie bezahlen beide.
order-other-payment-link = Frühere Bestellung anzeigen
order-other-browser-result = Das Ergebnis Ihrer Zahlung sehen Sie in dem Browser, in dem Sie bestellt haben.
order-payment-came-too-late = Ihre Zahlung kam zu spät
order-pay-or-release-first = Sie haben noch diese Tickets reserviert. Bezahlen Sie sie oder geben Sie sie frei, bevor Sie andere wählen.
order-finish-this-payment-first = Diese Zahlung läuft noch. Um andere Tickets zu wählen, drücken Sie zuerst „Anders bezahlen“.
order-online-banking = Online-Banking
order-leads-to-bank-pays-at-once = Führt zur Bank, die sofort zahlt
order-waiting-for-your-bank = Warten auf Ihre Bank
order-takes-longer-than-usual =
    { $count ->
        [one] Das dauert länger als üblich. Das Ticket ist bis { $time } reserviert. Abgebucht wird nur, wenn die Bestellung zustande kommt.
       *[other] Das dauert länger als üblich. Die Tickets sind bis { $time } reserviert. Abgebucht wird nur, wenn die Bestellung zustande kommt.
    }
order-takes-few-seconds-rarely =
    { $count ->
        [one] Das dauert meist wenige Sekunden. Sie müssen nicht warten: Abgebucht wird nur, wenn Sie das Ticket erhalten.
       *[other] Das dauert meist wenige Sekunden. Sie müssen nicht warten: Abgebucht wird nur, wenn Sie die Tickets erhalten.
    }
order-nothing-was-charged = Es wurde nichts abgebucht.
order-expired = Bestellung abgelaufen
order-time-pay-over-tickets =
    { $count ->
        [one] Die Zeit zum Bezahlen ist vorbei, und das Ticket ist nicht mehr reserviert. Es wurde nichts abgebucht.
       *[other] Die Zeit zum Bezahlen ist vorbei, und die Tickets sind nicht mehr reserviert. Es wurde nichts abgebucht.
    }
order-look-for-tickets-again = Erneut nach Tickets suchen
order-look-if-still-there = Nachsehen, ob { $title } noch da ist
order-the-payment-has-lapsed = Die Zahlung ist verfallen
order-bank-ended-payment-before =
    { $count ->
        [one] Ihre Bank hat die Zahlung vor dem Einzug beendet. Es wurde nichts abgebucht, und das Ticket gehört nicht mehr Ihnen.
       *[other] Ihre Bank hat die Zahlung vor dem Einzug beendet. Es wurde nichts abgebucht, und die Tickets gehören nicht mehr Ihnen.
    }
order-the-payment-was-was-declined = Die Zahlung wurde abgelehnt
order-nothing-charged-tickets-no =
    { $count ->
        [one] Es wurde nichts abgebucht, und das Ticket ist nicht mehr reserviert.
       *[other] Es wurde nichts abgebucht, und die Tickets sind nicht mehr reserviert.
    }
order-back-to-title = Zurück zu { $title }
order-what-you-paid = Was Sie bezahlt haben
your-order-your-order = Ihre Bestellung
order-total = Gesamtpreis
order-total-including-tax = Gesamtpreis inkl. MwSt.
credited = Gutgeschrieben
order-no-email-will-come = <strong>Zu dieser Bestellung kommt keine E-Mail.</strong> { $email } ist nicht bestätigt und hat heute schon die Höchstzahl an E-Mails zu kostenlosen Tickets erhalten.
order-save-pdf-now-or = Speichern Sie jetzt das PDF oder nutzen Sie <link>Meine Tickets finden</link>.
order-email-tickets-goes =
    { $count ->
        [one] Die E-Mail mit Ihrem Ticket geht an { $email }.
       *[other] Die E-Mail mit Ihren Tickets geht an { $email }.
    }
order-address-nobody-confirmed-gets = Eine unbestätigte Adresse erhält pro Tag nur wenige E-Mails zu kostenlosen Tickets.
order-if-none-comes-save = Kommt keine, speichern Sie das PDF oder nutzen Sie <link>Meine Tickets finden</link>.
order-wrong-address-correct-it = Falsche Adresse? Korrigieren
right-address = Richtige Adresse
order-send-tickets-order-again = Wir senden die Tickets dieser Bestellung erneut. Verwenden Sie die Codes aus dieser E-Mail: Frühere gelten vielleicht nicht mehr.
order-send-the-tickets-there = Tickets dorthin senden
paid-paid = Bezahlt.
order-tickets-still-yours =
    { $count ->
        [one] { $count } von { $total } Tickets gehört noch Ihnen.
       *[other] { $count } von { $total } Tickets gehören noch Ihnen.
    }
order-the-tickets-are-yours =
    { $count ->
        [one] Das Ticket gehört Ihnen.
       *[other] Die Tickets gehören Ihnen.
    }
order-the-add-ons-are-yours =
    { $count ->
        [one] Das Extra gehört Ihnen.
       *[other] Die Extras gehören Ihnen.
    }
order-ticket-transferred = Weitergegeben
order-ticket-listed = Zum Weiterverkauf angeboten
order-ticket-resold = Weiterverkauft
order-seller-marked-as-sent = Der Verkäufer hat es am { $time } als gesendet markiert. Ist nichts angekommen, beantragen Sie unten eine Erstattung.
order-seller-sends-email-address = Der Verkäufer sendet es bis { $time } an Ihre E-Mail-Adresse. Sonst erhalten Sie Ihr Geld zurück.
order-seller-is-gone = Das Konto des Verkäufers ist geschlossen. Rechnen Sie daher nicht mit diesem Ticket. Wurde es bis { $time } nicht gesendet, erhalten Sie Ihr Geld zurück.
order-delivery-waits-for-dispute = Der Verkäufer muss es erst senden, wenn Ihre Bank über Ihre Reklamation entschieden hat.
order-ticket-of-count = Ticket 1 von { $count }
order-ticket-no-code-while = Dieses Ticket hat keinen Code, solange es zum Weiterverkauf angeboten wird.
order-show-both-tickets = Beide Tickets anzeigen
order-show-all-count-tickets =
    { $count ->
        [one] Ticket anzeigen
       *[other] Alle { $count } Tickets anzeigen
    }
order-no-code-show = Diese Bestellung hat keinen Code mehr: Ihre Tickets wurden übertragen, weiterverkauft, erstattet oder zurückgenommen. Alle übrigen stehen unter <link>Meine Tickets</link>.
order-date-venue-or-seat = Datum, Ort oder Platz haben sich seit dem Kauf geändert. Passt Ihnen das nicht, beantragen Sie unten eine Erstattung.
order-sent-ticket-changed = Datum, Ort oder Platz haben sich seit dem Kauf geändert. Passt Ihr Ticket nicht, beantragen Sie unten eine Erstattung. Der Verkäufer oder der Shop entscheidet.
order-refusal-ends = Ab { $time } können Sie die Erstattung erneut beantragen.
order-link-in-email-about = Der Link in der E-Mail öffnet diese Bestellung auf jedem Gerät. Um sie in einem Konto zu sichern, <link>fordern Sie einen Link zu allen Bestellungen an</link>.
order-tickets-no-longer-longer-valid = Die Tickets sind nicht mehr gültig.
order-organiser-repays-what-paid = Der Veranstalter erstattet, was Sie an der Kasse bezahlt haben.
order-what-paid-them-goes = Der Betrag geht auf Ihr Zahlungsmittel zurück. Sie müssen nichts tun.
order-this-event-has-moved = Diese Veranstaltung wurde verlegt
order-tickets-stay-valid-if = Ihre Tickets bleiben gültig. Wenn Sie nicht kommen können, <link>beantragen Sie eine Erstattung</link> bis { $deadline }: Sie wird sofort gewährt.
order-ticket-changed-since-chose = Ein Ticket hat sich seit Ihrer Auswahl geändert
order-event-changed-since-chose = Die Veranstaltung hat sich seit Ihrer Auswahl geändert
you-chose = Ihre Auswahl
order-it-is-now = Jetzt
order-time-left-pay-time = Noch { $time } Min. reserviert
until-clock = (bis { $clock })
order-offered-give-tickets-back = Sie haben die Rückgabe von Tickets angeboten. Sie bleiben gültig, bis der Verkäufer annimmt.
order-give-tickets-back = Tickets zurückgeben
order-which-tickets-do-not = Welche Tickets brauchen Sie nicht?
order-give-them-back = Zurückgeben
order-ask-at-name-order = Wenden Sie sich an { $contact } und nennen Sie die Bestellung { $number }.
order-reply-email-confirmed-order = Antworten Sie auf die Bestellbestätigung und nennen Sie die Bestellung { $number }.
order-asked-money-back = Sie haben eine Erstattung beantragt
order-on-will-find-answer =
    { $count ->
        [one] Das war am { $time }. Die Antwort finden Sie hier. Bis dahin bleibt Ihr Ticket gültig.
       *[other] Das war am { $time }. Die Antwort finden Sie hier. Bis dahin bleiben Ihre Tickets gültig.
    }
order-do-not-get-money = Sie erhalten keine Erstattung für { $names }
order-do-not-get-money-back = Sie erhalten keine Erstattung
order-answer-request = Die Antwort auf Ihren Antrag: „{ $reason }“
order-you-keep-the-ticket = Sie behalten das Ticket.
order-you-keep-these-tickets = Sie behalten diese Tickets.
order-do-question = Haben Sie eine Frage?
order-ask-money-back = Erstattung beantragen
order-time-refund-requests-over = Die Frist für Erstattungen ist vorbei. Haben Sie eine Frage?
order-for-which-tickets = Für welche Tickets?
order-ask-for-a-refund = Erstattung beantragen
order-ask-for-amount-back = Erstattung von { $amount } beantragen
order-do-question-first = Haben Sie vorher eine Frage?
order-on-guest-list-as = Auf der Gästeliste als { $name }
order-name-guest-list = Ihr Name für die Gästeliste
your-name = Ihr Name
order-door-finds-tickets-by = So finden wir Ihre Tickets am Einlass.
order-save-the-name = Namen speichern
order-still-hold-tickets-until =
    { $count ->
        [one] Das Ticket bleibt reserviert, bis die Zeit oben abläuft.
       *[other] Die Tickets bleiben reserviert, bis die Zeit oben abläuft.
    }
order-try-another-card-more =
    { $count ->
        [one] Versuchen Sie ein anderes Zahlungsmittel: Sie haben noch einen Versuch.
       *[other] Versuchen Sie ein anderes Zahlungsmittel: Sie haben noch { $count } Versuche.
    }
order-try-another-card = Versuchen Sie ein anderes Zahlungsmittel.
confirm = Bestätigen
pay = Bezahlen
order-waiting-for-your-your-bank = Warten auf Ihre Bank …
order-organiser-asks-door-finds = Der Veranstalter fragt danach. So finden wir Ihre Tickets am Einlass.
order-tickets-go-address-need = Die Tickets gehen an diese Adresse. Sie brauchen kein Konto.
order-card-number-goes-payment = Ihre Zahlungsdaten gehen an unseren Zahlungsanbieter, nie an uns.
order-payment-provider-card-form = Das Formular unseres Zahlungsanbieters braucht JavaScript.
order-test-cards-no-money = Testkarten. Es fließt kein Geld.
order-get-the-free-tickets =
    { $count ->
        [one] Kostenloses Ticket bestellen
       *[other] Kostenlose Tickets bestellen
    }
pay-total = Für { $total } kaufen
order-i-need-more-time = Ich brauche mehr Zeit
order-release-these-seats = Diese Plätze freigeben
order-release-these-tickets =
    { $count ->
        [one] Dieses Ticket freigeben
       *[other] Diese Tickets freigeben
    }
order-they-go-next-in =
    { $count ->
        [one] Es geht an Wartende oder zurück in den Verkauf. Es wird nichts abgebucht.
       *[other] Sie gehen an Wartende oder zurück in den Verkauf. Es wird nichts abgebucht.
    }
release = Freigeben
order-will-find-answer-here = Die Antwort finden Sie hier.
order-if-refund-granted-box = Wird die Erstattung gewährt, zahlt die Kasse Sie aus, und das Ticket gilt nicht mehr.
order-if-refund-granted-money = Wird die Erstattung gewährt, geht das Geld auf Ihr Zahlungsmittel zurück, und das Ticket gilt nicht mehr.
your-reason = Ihr Grund
order-may-leave-empty-seller = Freiwillig. Der Verkäufer liest ihn. Sie können ihn später nicht ändern.
order-money-did-not-reach = Das Geld hat Sie nicht erreicht. Wir wissen davon, und es steht Ihnen weiter zu.
refunded-refunded = { $refunded } erstattet
organiser-name = Veranstalter: { $name }
order-the-organiser-s-terms = AGB des Veranstalters
order-organiser-privacy-notice = Datenschutzerklärung des Veranstalters
order-that-was-all = Das war alles
order-back-to-the-newest = Zurück zu den neuesten
order-no-orders-yet = Noch keine Bestellungen
order-tickets-hold-or-bought = Reservierte und gekaufte Tickets erscheinen hier.
to-pay = Zu bezahlen
waiting-lists = Wartelisten
waiting = Wartend
your-turn = Sie sind dran
number-position = Nummer { $position }
order-past-and-ended = Vergangen und beendet
order-guest-keep-orders-in = Sie sind Gast. <link>Sichern Sie Ihre Bestellungen in einem Konto</link> oder <other_link>löschen Sie Ihre Adresse</other_link>.
order-forget-them-in-browser = In diesem Browser vergessen
older-orders = Ältere Bestellungen
order-count-minutes-left-pay =
    { $count ->
        [one] Noch { $count } Minute zum Bezahlen
       *[other] Noch { $count } Minuten zum Bezahlen
    }
order-count-seconds-left-pay = Noch { $count } Sekunden zum Bezahlen
one-moment = Einen Moment
order-no-answer-came-what = Es kam keine Antwort. Ihre Eingaben sind noch da: Senden Sie sie gleich erneut. Nichts wird doppelt ausgeführt.
order-payment-provider-card-form-does = Das Formular unseres Zahlungsanbieters lädt nicht. Versuchen Sie es gleich noch einmal.
order-payment-provider-does-not = Unser Zahlungsanbieter antwortet nicht. Es wurde nichts abgebucht: Versuchen Sie es gleich noch einmal.
order-cancelled = Storniert

## Bank transfers

bank-transfer = Überweisung
bank-ways-to-pay = Zahlungsarten
bank-guarantee = Eine Überweisung ist schwächer abgesichert als eine Kartenzahlung: Dieser Shop sieht das Bankkonto nicht, daher bestätigt der Veranstalter Ihre Zahlung und erstattet Geld, für das Sie kein Ticket erhalten.
bank-offer = Im nächsten Schritt erhalten Sie die Bankverbindung. Zahlungsfrist: { $time }.
bank-payer = Person oder Firma, die zahlt
bank-payer-hint = Der Veranstalter findet Ihre Zahlung auch über diesen Namen.
bank-enter-payer = Geben Sie den Namen der Person oder Firma ein, die zahlt.
bank-order-and-pay = Zahlungspflichtig bestellen: { $total }
bank-too-late = Für eine Überweisung beginnt diese Veranstaltung zu bald.
bank-waiting-room = Solange diese Veranstaltung einen Warteraum hat, ist keine Überweisung möglich.
bank-other-tickets = Mit einer Überweisung können Sie nur eine Veranstaltung bezahlen, und keine Tickets aus dem Weiterverkauf.
bank-share-used = Nur ein Teil der Tickets darf auf eine Überweisung warten, und diese Bestellung würde ihn überschreiten. Wählen Sie weniger oder andere, oder versuchen Sie es in einigen Tagen erneut.
bank-unverified = Für eine Überweisung brauchen Sie ein Kundenkonto mit bestätigter E-Mail-Adresse.
bank-pay-now-instead = Sie können stattdessen <link>sofort bezahlen</link>.
bank-ask-organiser = Dieser Shop hat keine andere Zahlungsart, aber Sie können beim Veranstalter nach Tickets fragen.
bank-guest-chooses-again = Geben Sie diese Tickets frei, registrieren Sie sich oder melden Sie sich an, und wählen Sie sie dann erneut.
bank-release-and-sign-up = Tickets freigeben und registrieren
bank-link-sent = Der Link ist unterwegs. Öffnen Sie ihn, und kehren Sie dann zu dieser Seite zurück.
bank-address-is-confirmed = Ich habe meine Adresse bestätigt
bank-only-way = Sie bestellen jetzt und zahlen per Überweisung.
bank-sign-up-first = <link>Registrieren Sie sich</link> oder <other_link>melden Sie sich an</other_link>, bevor Sie Tickets wählen.
bank-confirm-first = Sie können <link>Ihre jetzt bestätigen</link> oder beim Bestellen.
bank-category-left = { $category }: Überweisungen sind begrenzt, daher können Sie derzeit höchstens { $count } bestellen.
bank-category-none = { $category }: Zu viele Tickets warten auf eine Überweisung. Versuchen Sie es in einigen Tagen erneut.
bank-waiting = Wartet auf die Überweisung
bank-bar = Überweisung für { $name }, fällig am { $date }
bank-due-date = Fällig am { $date }
bank-payment-request = Zahlungsaufforderung
bank-holder = Kontoinhaber
bank-iban = IBAN
bank-reference = Verwendungszweck
bank-pay-by = Zahlbar bis
bank-please-transfer = Bitte überweisen Sie den Betrag auf dieses Konto, und geben Sie den Verwendungszweck genau so an.
bank-tickets-follow = Die Tickets sind für Sie reserviert. Sie kommen per E-Mail, sobald der Veranstalter Ihre Zahlung bestätigt hat. Das kann einige Tage dauern.
bank-overdue = Die Zahlungsfrist ist abgelaufen, und der Veranstalter hat Ihre Zahlung noch nicht bestätigt. Wenn Sie schon überwiesen haben, müssen Sie nichts tun. Andernfalls überweisen Sie bitte jetzt, denn die Reservierung endet am { $time }.
bank-do-not-pay-now = Bitte überweisen Sie vorerst nichts, denn das Konto des Veranstalters ist nicht verfügbar. Wenn Sie schon überwiesen haben, bestätigt er Ihre Bestellung oder erstattet das Geld.
bank-scan-code = Scannen Sie diesen Code mit Ihrer Banking-App.
bank-no-invoice = Diese Zahlungsaufforderung ist keine Rechnung und kein Beleg.
bank-cancel-order = Diese Bestellung stornieren
bank-cancel-warning = Die Tickets gehen zurück in den Verkauf. Wenn Sie schon überwiesen haben, erstattet der Veranstalter das Geld.
bank-ended = Die Tickets sind nicht mehr für Sie reserviert.
bank-if-transferred = Es wurde keine Karte belastet. Wenn Sie für diese Bestellung überwiesen haben, wenden Sie sich bitte mit Ihrer Bestellnummer an den Veranstalter.
bank-do-not-pay = Bitte bezahlen Sie diese Bestellung nicht. Wenn Sie schon überwiesen haben, erstattet der Veranstalter das Geld.
bank-do-not-pay-late = Bitte bezahlen Sie diese Bestellung nicht mehr. Wenn Sie schon überwiesen haben, bestätigt der Veranstalter die Bestellung, falls die Tickets noch frei sind, und erstattet sonst das Geld.
bank-voided = Der Veranstalter hat die Bestätigung dieser Bestellung zurückgenommen. Die Tickets sind daher nicht mehr gültig.
bank-money-due = Der Veranstalter hat für diese beendete Bestellung { $amount } erhalten und wird Ihnen das Geld erstatten.
bank-money-repaid = Der Veranstalter hat vermerkt, dass er für diese Bestellung insgesamt { $amount } erstattet hat.
bank-refund-outlook = Sie haben per Überweisung bezahlt. Kommt das Geld nicht zurück, wenden Sie sich bitte mit Ihrer Bestellnummer an ihn.
email-bank-request-event = Zahlungsaufforderung: { $event }
email-bank-attached = Die Zahlungsaufforderung ist als PDF angehängt.
email-bank-rescheduled-event = Neue Zahlungsfrist: { $event }
email-bank-rescheduled = Der Veranstalter hat die Zahlungsfrist geändert. Was Sie schon überwiesen haben, überweisen Sie bitte nicht noch einmal.
email-bank-overdue-event = Zahlungserinnerung: { $event }
email-bank-ended-event = Bestellung beendet: { $event }
email-bank-money-event = Ihre Überweisung: { $event }
email-bank-replaces-amount = Falls eine frühere E-Mail einen anderen offenen Betrag nannte, gilt jetzt dieser.
email-bank-money-corrected = Der Veranstalter hat seinen Eintrag korrigiert und führt für diese Bestellung keine offene Erstattung mehr. Wenn Sie noch auf Geld warten, wenden Sie sich bitte mit Ihrer Bestellnummer an ihn.
email-bank-confirmed = Vielen Dank. Der Veranstalter hat Ihre Überweisung bestätigt.
email-bank-organiser-repays = Sie haben per Überweisung bezahlt, daher erstattet Ihnen der Veranstalter { $amount }.
email-bank-still-waits = Ihre Bestellung bleibt für Ihre Überweisung reserviert. Zahlungsfrist: { $time }. Wenn Sie die Tickets nicht mehr möchten, stornieren Sie die Bestellung auf ihrer Seite.

## Season tickets

season-ticket = Dauerkarte
season-ticket-name = Dauerkarte: { $name }
season-count-tickets =
    { $count ->
        [one] { $count } Dauerkarte
       *[other] { $count } Dauerkarten
    }
season-period = { $count } Termine, von { $first } bis { $last }
season-dates = Termine
season-one-card = Jeder Platz hat eine Karte, die an allen Terminen gilt.
season-terms = Wird ein Termin abgesagt, erhalten Sie seinen Anteil am Preis zurück. Wird ein Termin verlegt, behalten Sie Ihren Platz und haben keinen Anspruch auf Erstattung.
season-seat-is-taken = Einer dieser Plätze ist nicht mehr an allen Terminen frei, daher ist noch nichts reserviert. Wählen Sie einen anderen.
season-renewals-only-until = Bis { $time } nur Verlängerungen
season-holders-renew-first = Um Ihren Platz zu behalten, öffnen Sie Ihre frühere Bestellung und wählen Sie Verlängern. <link>Wir senden Ihnen gern den Link dazu.</link> Die übrigen Plätze kommen danach in den Verkauf.
season-renew = Verlängern
season-renew-name = Verlängern für { $name }
season-seats-yours-until = Sie können Ihre Plätze bis { $time } verlängern. Danach kommen sie in den Verkauf.
season-do-not-renew = Diesen Platz nicht verlängern
season-seat-is-renewed = Dieser Platz ist schon in einer neuen Bestellung.
season-seats-are-in-new-order = Ihre Plätze für { $name } sind in einer neuen Bestellung.
season-seat-cannot-be-renewed = Einer dieser Plätze lässt sich nicht mehr verlängern. Noch ist nichts reserviert: Prüfen Sie die Plätze unten.
season-seat-went-to-another = Diesen Platz hat an einem der Termine jemand anderes. Bitte fragen Sie den Veranstalter nach einem anderen.
season-seat-has-no-price = Dieser Platz hat in der neuen Saison derzeit keinen Preis. Bitte fragen Sie den Veranstalter.
season-renew-rest-later = Eine Bestellung umfasst höchstens { $count } Plätze. Verlängern Sie die übrigen nach dem Bezahlen.
season-tickets-are-yours =
    { $count ->
        [one] Die Dauerkarte gehört Ihnen.
       *[other] Die { $count } Dauerkarten gehören Ihnen.
    }
season-card-number = Karte { $number }
season-lost-card = Karte verloren?
season-old-card-stops = Sie erhalten für diesen Platz eine neue Karte, hier und per E-Mail. Die bisherige gilt dann nicht mehr. Das gilt auch für die Codes einzelner Termine und für noch nicht angenommene Übertragungen dieses Platzes.
season-new-card = Neue Karte
season-card-is-replaced = Der Platz hat eine neue Karte. Die bisherige gilt nicht mehr.
season-open-date-to-pass-on = Wenn Sie nicht kommen können, öffnen Sie den Termin, um sein Ticket weiterzugeben. Ihre Karte gilt weiter für alle anderen Termine.
season-ticket-has-own-code = Eigenen Code dieses Termins verwenden
season-card-opens-this-too = Auch Ihre Dauerkarte gilt für diesen Platz. Wenn Sie dieses Ticket weitergeben, gilt sie weiter für alle anderen Termine.
email-season-use-these-cards = Hier sind Ihre Karten. Verwenden Sie diese, denn eine neue Karte ersetzt die bisherige ihres Platzes.
email-season-renew = Verlängern Sie Ihre Plätze
email-season-other-dates-stay = Ihre Dauerkarte gilt weiter für die übrigen Termine.
email-season-card-stays-valid = Ihre Dauerkarte gilt auch weiter für diesen Termin.

## My tickets

count-tickets =
    { $count ->
        [one] { $count } Ticket
       *[other] { $count } Tickets
    }
count-add-ons =
    { $count ->
        [one] { $count } Extra
       *[other] { $count } Extras
    }
wallet-your-tickets-for-name =
    { $count ->
        [one] Ihr Ticket für { $name }
       *[other] Ihre Tickets für { $name }
    }
wallet-ticket-number-of-total = Ticket { $number } von { $total }
previous-ticket = Vorheriges Ticket
wallet-number-of-total = { $number } von { $total }
next-ticket = Nächstes Ticket
wallet-qr-code-ticket = QR-Code des Tickets
wallet-seller-sends-ticket-no = Der Verkäufer sendet Ihnen dieses Ticket, daher hat es hier keinen Code.
wallet-seller-is-gone = Das Konto des Verkäufers ist geschlossen. Rechnen Sie daher nicht mit diesem Ticket.
wallet-see-whether-they-have = Stand ansehen.
wallet-used-on-time = Verwendet am { $time }
wallet-pdf-of-all = Alle als PDF
pdf = PDF
wallet-add-to-calendar = In den Kalender
order-number-2 = Bestellung { $number }
refunds = Erstattungen
wallet-the-code-as-text = Der Code als Text
wallet-save-as-signed-file = Als signierte Datei speichern
wallet-saved-on-device-opens = Auf diesem Gerät gespeichert: Es öffnet sich auch ohne Netz. Ein iPhone kann die Kopie nach einer Woche ohne Besuch löschen. Öffnen Sie sie daher am Tag selbst noch einmal oder behalten Sie das PDF.
wallet-offline-or-shop-does = Sie sind offline, oder der Shop antwortet nicht. Dies ist die Kopie auf diesem Gerät.
wallet-all-my-tickets = Alle meine Tickets
wallet-organiser-needs-answer = Der Veranstalter braucht noch eine Angabe zu diesem Ticket.
wallet-no-ticket-here = Hier ist kein Ticket
wallet-tickets-no-longer-valid = Tickets für { $name } sind nicht mehr gültig. Das Geld geht an die Person zurück, die sie bezahlt hat.
wallet-hold-no-ticket-at = Unter dieser Adresse haben Sie kein Ticket. Vielleicht wurde es übertragen, weiterverkauft, erstattet oder vom Veranstalter zurückgenommen, oder es gehört zu einem anderen Konto.
wallet-offline-or-shop-does-not = Sie sind offline, oder der Shop antwortet nicht. Auf diesem Gerät gespeicherte Tickets öffnen sich trotzdem.
wallet-tickets-and-orders = Tickets und Bestellungen
orders = Bestellungen
wallet-tickets-were-ordered-address = Mit Ihrer Adresse wurden Tickets als Gast bestellt.
wallet-add-them-my-account = Meinem Konto hinzufügen
wallet-cancelled-tickets-no-longer = { $name } ist abgesagt, und die Tickets sind nicht mehr gültig.
wallet-see-your-order = Bestellung ansehen
wallet-no-tickets-yet = Noch keine Tickets
wallet-tickets-buy-or-appear = Gekaufte und erhaltene Tickets erscheinen hier.
wallet-ordered-as-a-guest = Als Gast bestellt?
upcoming = Demnächst
past = Vergangen
wallet-more-than-page-can = Diese Seite zeigt nur Ihre neuesten 1.000 Tickets oder Bestellungen. Ältere Tickets öffnen Sie über <link>ihre Bestellungen</link>.
used = verwendet

## Transfers and resales

transfer-only-person-who-paid = Nur wer ein Ticket bezahlt hat, kann es weiterverkaufen.
transfer-cannot-be-passed-on = Dieses Ticket kann nicht weitergegeben werden.
transfer-last-day-is-over = Der letzte Tag dieses Tickets ist vorbei, daher lässt es sich nicht mehr weiterverkaufen.
transfer-resale-has-ended = Dieses Ticket lässt sich nicht mehr weiterverkaufen.
transfer-send-no-email-sent = Wir senden keine E-Mail, weil Sie heute zu viele Einladungen verschickt haben. Teilen Sie den Link selbst.
resell = Weiterverkaufen
your-ticket = Ihr Ticket
transfer-your-ticket-is-listed = Ihr Ticket wird angeboten
transfer-the-listing-is-withdrawn = Das Angebot ist zurückgezogen
transfer-resell-your-ticket = Ticket weiterverkaufen
transfer-buyer-at-moment-if = Es ist gerade reserviert. Kommt der Kauf nicht zustande, endet das Angebot, und Ihr Code gilt wieder.
transfer-buyer-at-moment = Es ist gerade reserviert.
transfer-when-sells-refunded-card = Bei einem Verkauf erstatten wir { $price } auf Ihr Zahlungsmittel und schreiben Ihnen. Solange das Ticket angeboten wird, gilt Ihr Code nicht.
transfer-if-nobody-buys-by = Kauft es bis { $time } niemand, gilt Ihr Code wieder.
transfer-withdraw-the-listing = Angebot zurückziehen
transfer-your-code-works-again = Ihr Code gilt wieder.
transfer-money-comes-back-as = Sobald ein Käufer bezahlt hat, erhalten Sie das Geld als Erstattung auf Ihr Zahlungsmittel. Sie können daher höchstens { $price } verlangen. Es gibt keine Gebühr.
transfer-code-does-not-work = Solange das Ticket angeboten wird, gilt Ihr Code nicht. Bis zum Verkauf können Sie es zurückziehen.
transfer-price-in-currency = Preis in { $currency }
transfer-list-for-resale = Zum Weiterverkauf anbieten
transfer-do-not-hold-ticket = Dieses Ticket gehört nicht Ihnen
transfer-if-listed-sold-refund = Haben Sie es weiterverkauft, steht die Erstattung bei Ihrer Bestellung.
transfer-offered-ticket-friend-code = Sie haben dieses Ticket jemandem angeboten. Ihr Code gilt bis zur Annahme.
transfer-show-the-link = Link anzeigen
transfer-take-it-back = Zurücknehmen
transfer-listed-resale-at-no = Für { $price } zum Weiterverkauf angeboten. Es hat keinen Code, bis Sie es zurückziehen.
transfer-send-to-a-friend = An Freunde senden
transfer = Übertragung
transfer-link-on-way = Der Link ist unterwegs
transfer-your-link-is-ready = Ihr Link ist bereit
transfer-sending-if-does-not = Wir senden ihn an { $email }. Kommt er nicht an, teilen Sie ihn selbst.
transfer-first-person-who-opens =
    { $count ->
        [one] Wer ihn zuerst öffnet und annimmt, erhält das Ticket. Teilen Sie ihn daher nur mit dem Empfänger. Er gilt bis { $time }.
       *[other] Wer ihn zuerst öffnet und annimmt, erhält die { $count } Tickets. Teilen Sie ihn daher nur mit dem Empfänger. Er gilt bis { $time }.
    }
transfer-copy-the-link = Link kopieren
link = Link
transfer-your-friend-has-accepted = Die Übertragung wurde angenommen
transfer-they-now-hold-tickets =
    { $count ->
        [one] Der Empfänger hat nun das Ticket mit neuem Code. Ihrer gilt nicht mehr.
       *[other] Der Empfänger hat nun die { $count } Tickets mit neuem Code. Ihrer gilt nicht mehr.
    }
transfer-the-transfer-is-cancelled = Die Übertragung ist abgebrochen
transfer-link-no-longer-works = Der Link gilt nicht mehr, und niemand hat angenommen.
transfer-the-link-has-expired = Der Link ist abgelaufen
transfer-nobody-accepted-in-time = Niemand hat rechtzeitig angenommen, daher ist Ihr Code unverändert.
transfer-back-to-my-tickets = Zurück zu meinen Tickets
transfer-tickets-for-you = Tickets für Sie
transfer-count-tickets-for-you =
    { $count ->
        [one] Ein Ticket für Sie
       *[other] { $count } Tickets für Sie
    }
transfer-counted-for-you = { $counted } für Sie
transfer-costs-nothing-get-code = Das kostet nichts. Sie erhalten einen eigenen Code, und der des Absenders gilt nicht mehr. Nehmen Sie bis { $time } an.
transfer-you-accept-as-email = Sie nehmen als { $email } an.
your-email = Ihre E-Mail-Adresse
transfer-send-code-link-back = Wir senden Ihnen den Code und einen Link dazu. Sie brauchen kein Konto.
transfer-accept-the-count-tickets =
    { $count ->
        [one] Ticket annehmen
       *[other] { $count } Tickets annehmen
    }
transfer-accept-counted = { $counted } annehmen
transfer-account-sign-in-first = Sie haben ein Konto? <link>Melden Sie sich zuerst an</link>.
transfer-link-been-used = Dieser Link wurde schon verwendet
transfer-somebody-already-accepted-tickets =
    { $count ->
        [one] Jemand hat das Ticket bereits angenommen. Waren Sie das, öffnen Sie den Link in unserer damaligen E-Mail oder <link>melden Sie sich an</link>.
       *[other] Jemand hat die { $count } Tickets bereits angenommen. Waren Sie das, öffnen Sie den Link in unserer damaligen E-Mail oder <link>melden Sie sich an</link>.
    }
transfer-this-link-was-cancelled = Dieser Link wurde zurückgezogen
transfer-sender-took-tickets-back =
    { $count ->
        [one] Der Absender hat das Ticket zurückgenommen oder kann es nicht mehr übertragen. Fragen Sie ihn danach.
       *[other] Der Absender hat die { $count } Tickets zurückgenommen oder kann sie nicht mehr übertragen. Fragen Sie ihn danach.
    }
transfer-this-link-has-expired = Dieser Link ist abgelaufen
transfer-worked-until-ask-sender = Er galt bis { $time }. Bitten Sie den Absender um einen neuen.
transfer-this-link-is-incomplete = Dieser Link ist unvollständig
transfer-messengers-sometimes-cut-long = Messenger zerteilen lange Links manchmal. Kopieren Sie ihn ganz oder lassen Sie ihn sich erneut senden.
which-tickets = Welche Tickets?
transfer-when-friend-accepts-they = Wer annimmt, erhält einen neuen Code, und Ihrer gilt nicht mehr. Bis dahin können Sie das Ticket zurücknehmen. Ein Konto ist nicht nötig.
transfer-your-friend-s-email = E-Mail-Adresse des Empfängers
transfer-send-by-email = Per E-Mail senden
transfer-get-link-share = Link zum Teilen erstellen

## Accounts and guests

account-use-to-characters = Verwenden Sie 8 bis 128 Zeichen.
account-there-account-address-already = Mit dieser Adresse gibt es bereits ein Konto.
account-open-link-in-email = Öffnen Sie zuerst einen neuen Link aus „Meine Tickets finden“. Er bestätigt die Adresse.
account-needs-fresh-link = <link>Meine Tickets finden</link> schickt Ihnen diesen Link. Nutzen Sie ihn innerhalb einer Stunde.
account-then-in-line = Danach stehen Sie in der Warteschlange.
account-then-continue-checkout = Danach geht es zur Kasse.
account-new-password-set-sign = Ihr neues Passwort ist gespeichert. Melden Sie sich damit an.
account-orders-in-account-now = Ihre Bestellungen sind jetzt in Ihrem Konto. Melden Sie sich an, um sie zu sehen.
account-your-account-is-erased = Ihr Konto ist gelöscht.
account-your-address-is-erased = Ihre Adresse ist gelöscht.
account-signed-out-on-every = Sie sind auf allen Geräten abgemeldet.
account-see-tickets-orders-sales = Ihre Tickets, Bestellungen und Verkäufe sehen
account-put-tickets-on-sale = Tickets anbieten und ändern
account-order-tickets-pay-them = Tickets bestellen und bezahlen
account-organiser-chosen-last = Für den zuletzt gewählten Veranstalter
account-organiser-whose-staff-left = Für einen Veranstalter, dessen Team Sie verlassen haben
for-name = Für { $name }
account-address-changed-sent-link = Ihre Adresse ist geändert. Wir haben einen Bestätigungslink gesendet.
account-address-saved = Ihre Adresse ist gespeichert.
account-address-changed-no-link = Ihre Adresse ist geändert, aber wir konnten den Link zur Bestätigung nicht senden. Fordern Sie ihn etwas später unten an.
account-password-changed-other-devices = Ihr Passwort ist geändert. Andere Geräte sind abgemeldet.
account-link-on-way-address = Ein Link ist an Ihre Adresse unterwegs.
account-device-signed-out = Das Gerät ist abgemeldet.
account-api-key-revoked-programs = Der API-Schlüssel ist widerrufen. Programme, die ihn nutzen, werden ab jetzt abgewiesen.
account-enter-your-current-password = Geben Sie Ihr aktuelles Passwort ein
account = Konto
since-day = Seit { $day }
address-confirmed = Adresse bestätigt
account-address-not-confirmed = Adresse nicht bestätigt
account-api-key-ready = Der API-Schlüssel { $name } ist bereit.
account-token-shown-only-once = Sein Token wird nur dieses eine Mal angezeigt:
copy = Kopieren
account-program-sends-in-header = Das Programm sendet es im Header { $code }.
account-send-me-link-confirm = Bestätigungslink senden
account-confirm-to-get-orders = Haben Sie als Gast mit { $email } bestellt? Diese Bestellungen kommen in dieses Konto, sobald Sie die Adresse bestätigt haben.
account-confirm-to-buy = Dieser Verkauf erfordert eine bestätigte Adresse, und { $email } ist noch nicht bestätigt.
account-change-the-address = Adresse ändern
new-email = Neue E-Mail-Adresse
current-password = Aktuelles Passwort
account-change-the-password = Passwort ändern
new-password = Neues Passwort
account-characters-other-devices-signed = 8 bis 128 Zeichen. Andere Geräte werden abgemeldet.
emails = E-Mails
account-choose-emails-about-sales = E-Mails zu Ihren Verkäufen wählen
account-where-signed-in = Wo Sie angemeldet sind
unknown-device = Unbekanntes Gerät
account-since-day-last-seen = Seit { $day }, zuletzt { $time }
this-device = Dieses Gerät
sign-out = Abmelden
account-sign-out-everywhere = Überall abmelden
api-keys = API-Schlüssel
account-key-program-sells-or = Mit einem Schlüssel verkauft oder kauft ein Programm für Sie. Ihr Konto und dessen Schlüssel kann es nie ändern.
created-day = Erstellt am { $day }
account-key-pinned = Er ist auf Version 0.3 der API festgelegt, die es nicht mehr gibt. Seine Anfragen werden daher abgelehnt, bis sein Programm aktualisiert und die Festlegung aufgehoben ist.
account-key-unpin = Festlegung aufheben
account-key-unpinned = Die Festlegung des API-Schlüssels ist aufgehoben.
revoke-name = { $name } widerrufen
revoke = Widerrufen
account-create-an-api-key = API-Schlüssel erstellen
name = Name
account-name-program-recognise-key = Der Name des Programms, damit Sie den Schlüssel wiedererkennen. Für einen anderen Namen oder andere Rechte erstellen Sie später einen neuen Schlüssel.
account-key-sells-only = Der Schlüssel verkauft nur für { $name }.
account-key-sells-only-sells-only = Der Schlüssel verkauft nur für Sie.
account-another-organiser-choose-them = Einen anderen Veranstalter wählen Sie zuerst in der <link>Verwaltung</link>.
account-the-program-may = Das Programm darf
account-create-the-key = Schlüssel erstellen
account-erase-the-account = Konto löschen
account-erase-my-account = Mein Konto löschen
account-address-password-deleted-good = Adresse und Passwort werden endgültig gelöscht. Bestellungen bleiben ohne Ihren Namen erhalten. Gekaufte Tickets bleiben gültig: Speichern Sie sie vorher. Das lässt sich nicht rückgängig machen.
account-seller-unsold-tickets-can = Sie sind Verkäufer. Ihre unverkauften Tickets sind danach nicht mehr erhältlich. Eine kommende Veranstaltung mit verkauften Tickets müssen Sie zuerst absagen oder abwarten. Andere verkaufte Tickets bleiben gültig, aber Sie können sie nicht mehr einlassen oder korrigieren und <link>Ihre Verkäufe</link> nicht mehr sehen.
account-confirm-your-address = Bestätigen Sie Ihre Adresse
account-thank-address-confirmed = Danke. Ihre Adresse ist bestätigt.
account-see-what-on-sale = Zum Programm
account-tickets-were-ordered-address = Mit dieser Adresse wurden Tickets als Gast bestellt, und das Konto erhält sie. Melden Sie sich daher zuerst an und bestätigen Sie dann. Haben Sie das Konto nicht erstellt, schließen Sie diese Seite.
account-another-account-signed-in = Hier ist ein anderes Konto angemeldet. <link>Melden Sie sich ab</link> und öffnen Sie den Link erneut.
sign-in = Anmelden
account-link-no-longer-valid = Dieser Link gilt nicht mehr. Sie können sich einen neuen senden.
account-to-your-account = Zu Ihrem Konto
account-confirm-only-if-created = Bestätigen Sie nur, wenn Sie das Konto selbst erstellt haben. Es erhält die Tickets, die mit dieser Adresse bestellt werden.
account-yes-address-mine = Ja, das ist meine Adresse
account-find-my-tickets = Meine Tickets finden
account-if-there-tickets-email = Falls es Tickets für { $email } gibt, ist eine E-Mail mit einem Link unterwegs. Wir senden höchstens fünf pro Tag.
account-if-none-comes-look = Kommt keine, sehen Sie im Spam-Ordner nach oder <link>versuchen Sie eine andere Adresse</link>.
account-if-mistyped-address-when = Haben Sie sich beim Bezahlen vertippt, wenden Sie sich an { $contact }.
account-email-link-all-ordered = Wir senden Ihnen einen Link zu allem, was Sie als Gast bestellt haben. Sie brauchen kein Passwort.
email = E-Mail
account-address-gave-when-ordered = Die Adresse, die Sie bei der Bestellung angegeben haben.
account-send-the-link = Link senden
account-forgot-your-password = Passwort vergessen?
account-if-there-account-link = Falls es ein Konto für { $email } gibt, ist ein Link für ein neues Passwort unterwegs. Er gilt eine Stunde.
account-if-ordered-as-guest = Haben Sie als Gast bestellt, erhalten Sie stattdessen einen Link zu Ihren Tickets.
account-back-to-signing-in = Zurück zur Anmeldung
account-mail-link-set-new = Wir senden Ihnen einen Link für ein neues.
account-keep-orders-in-account = Bestellungen in einem Konto sichern
password = Passwort
account-characters-long-sentence-best = 8 bis 128 Zeichen. Am besten ist ein langer Satz.
account-create-the-account = Konto erstellen
account-do-account-address = Haben Sie ein Konto mit dieser Adresse?
account-add-orders = Bestellungen hinzufügen
account-erase-your-address = Ihre Adresse löschen
account-erase-your-address-your-address = Ihre Adresse löschen?
account-orders-stay-in-books = Ihre Bestellungen bleiben ohne sie in unseren Büchern, und gespeicherte Codes bleiben gültig. Sie können die Bestellungen nicht mehr öffnen, und wir können Sie nicht über Verlegungen oder Absagen informieren. Das lässt sich nicht rückgängig machen.
account-erase-my-address = Meine Adresse löschen
your-tickets = Ihre Tickets
account-if-account-address-tickets = Haben Sie ein Konto mit dieser Adresse, sind die Tickets vielleicht schon dort: unter <link>Meine Tickets</link>.
account-get-a-new-link = Neuen Link anfordern
account-ordered-them-as-guest = Sie haben sie als Gast bestellt. Beim Öffnen wird { $email } in diesem Browser abgemeldet.
account-if-ordered-address-confirmed = Haben Sie mit dieser Adresse bestellt und sie bestätigt, fügen Sie sie besser unter <link>Meine Tickets</link> Ihrem Konto hinzu.
account-open-my-tickets = Meine Tickets öffnen
account-set-a-new-password = Neues Passwort festlegen
account-link-no-longer-valid-links = Dieser Link gilt nicht mehr. Links gelten einmal und für eine Stunde.
account-send-me-another-one = Neuen Link senden
account-characters-signed-out-everywhere = 8 bis 128 Zeichen. Sie werden überall abgemeldet.
account-set-the-password = Passwort speichern
account-then-continue-where-were = Danach geht es dort weiter, wo Sie waren.
account-what-ordered-as-guest = Gastbestellungen werden nur in ein Konto übernommen, das dieselbe Adresse bestätigt hat.
account-pay-held-tickets-first = Bezahlen Sie zuerst reservierte Tickets. Der Link in der E-Mail zu einer Bestellung öffnet sie wieder.
account-ordered-as-guest-then = Als Gast bestellt? Dann haben Sie kein Passwort, und wir senden Ihnen einen Link.
account-if-just-paid = Falls Sie gerade bezahlt haben, kommen Ihre Tickets per E-Mail. Bitte zahlen Sie nicht noch einmal.
account-you-have-an-account = Sie haben ein Konto?
new-here = Neu hier?
account-type-email-address-above = Geben Sie oben Ihre E-Mail-Adresse ein und wählen Sie ein Passwort. Das genügt.
sign-out-sign-out = Abmelden?
unsubscribe = Abbestellen
account-stop-emails-about-price = E-Mails zum Preis dieses Tickets abbestellen? E-Mails zu Ihren Bestellungen betrifft das nicht.
account-no-longer-watch-ticket = Sie beobachten dieses Ticket nicht mehr und erhalten keine E-Mails zu seinem Preis.

## The door

door-undone-ticket-can-scanned = Rückgängig gemacht. Das Ticket kann erneut gescannt werden.
already-in = Bereits eingelassen
door-a-ticket-counts-once = Ein Ticket gilt einmal.
door-counts-once-a-day = Dieses Ticket gilt einmal pro Tag.
door-money-ticket-went-back = Dieses Ticket wurde erstattet.
transferred = Übertragen
door-code-replaced-by-transfer = Dieser Code wurde durch eine Übertragung, eine neue Karte oder eine korrigierte E-Mail-Adresse ersetzt. Der Inhaber hat einen neueren.
door-listed-for-resale = Im Weiterverkauf
door-code-valid-again-if = Der Code gilt wieder, wenn der Inhaber das Angebot zurückzieht.
exchanged = Umgetauscht
door-buyer-got-another-ticket = Der Käufer hat dafür ein anderes Ticket erhalten.
resold = Weiterverkauft
door-buyer-valid-code = Der Käufer hat den gültigen Code.
event-cancelled = Veranstaltung abgesagt
door-no-ticket-event-valid = Kein Ticket dieser Veranstaltung ist gültig.
door-for-another-event = Für eine andere Veranstaltung
door-not-used-up = Es wurde nicht entwertet.
door-not-one-tickets = Keines Ihrer Tickets
door-another-seller-sold-not = Es stammt von einem anderen Verkäufer und wurde nicht entwertet.
door-for-another-gate = Für einen anderen Eingang
door-gate-does-not-admit = Es wurde nicht entwertet. Seine Kategorie gilt an diesem Eingang nicht.
door-stays-valid-on-its-days = Es wurde nicht entwertet. Bei Einlass heute bleibt es an seinen eigenen Tagen gültig.
door-its-last-day-is-over = Sein letzter Tag ist vorbei.
door-for-another-time = Für eine andere Uhrzeit
door-for-another-day = Für einen anderen Tag
door-not-used-up-if = Es wurde nicht entwertet. Bei Einlass heute gilt es an seinem eigenen Tag nicht mehr.
door-this-scan-was-undone = Dieser Scan wurde zurückgenommen
door-scan-the-ticket-again = Scannen Sie das Ticket erneut.
door-not-a-ticket = Kein Ticket
door-no-ticket-ours-make = Das ist keines unserer Tickets. Prüfen Sie, ob der Text vollständig ist.
door-not-a-valid-ticket = Kein gültiges Ticket
door-code-changed-or-made = Der Code wurde verändert oder anderswo erstellt.
door-cannot-be-checked = Nicht prüfbar
door-key-unknown-ask-guest = Der Schlüssel ist unbekannt. Lassen Sie den Gast das Ticket neu öffnen oder suchen Sie nach dem Namen.
door-no-paid-order-belongs = Es gehört zu keiner bezahlten Bestellung.
not-valid = Ungültig
erased-account = Gelöschtes Konto
double-entry = Doppelter Einlass
door-let-in-offline-at = Offline eingelassen: { $entry }; außerdem: { $other }
door-let-in-offline-at-entry = Offline eingelassen: { $entry }
come-in = Einlass
door-already-in-at-entry = Bereits eingelassen um { $entry }
door-for-another-day-day = Für einen anderen Tag: { $day }
door-not-used-up-used-up = Es gilt für { $name }, { $day }, { $clock }. Es wurde nicht entwertet.
door-bought-money-given-back = Es wurde gekauft und inzwischen erstattet.
door-changed-or-made-elsewhere = Es wurde verändert oder anderswo erstellt.
door-key-unknown-holder-can = Der Schlüssel ist unbekannt. Der Inhaber erhält einen neuen Code, wenn er das Ticket erneut öffnet.
door-it-was-already-used = Es wurde bereits verwendet.
door-the-event-is-cancelled = Die Veranstaltung ist abgesagt.
door-given-somebody-else-who = Es wurde an jemanden übertragen, der einen neuen Code hat.
door-listed-resale-holder-can = Es wird zum Weiterverkauf angeboten. Der Inhaber kann das Angebot zurückziehen.
door-exchanged-buyer-another-ticket = Es wurde umgetauscht, und der Käufer hat ein anderes Ticket.
door-resold-buyer-new-code = Es wurde weiterverkauft, und der Käufer hat einen neuen Code.
door-admitted-of-expected-in = { $admitted } von { $expected } eingelassen
door-admitted-on-any-day = { $admitted } von { $expected } eingelassen, alle Tage zusammen
door-event-cancelled-no-ticket = Diese Veranstaltung ist abgesagt. Kein Ticket ist gültig.
door-the-camera-s-picture = Das Kamerabild
door-camera-cannot-used-allow = Die Kamera ist nicht nutzbar. Erlauben Sie sie im Browser oder tippen Sie den Code ein.
door-start-the-camera = Kamera starten
door-type-or-paste-code = Code eingeben oder einfügen
check = Prüfen
door-name-email-or-order = Name, E-Mail oder Bestellnummer
find = Suchen
door-there-may-more-type = Es kann weitere geben. Geben Sie mehr vom Namen oder die ganze Adresse ein.
door-nobody-found-not-every = Niemand gefunden. Nicht jede Bestellung hat einen Namen: Versuchen Sie die ganze E-Mail-Adresse.
last-scan = Letzter Scan:
next = Weiter
door-this-link-was-revoked = Dieser Link wurde widerrufen
door-this-link-was-replaced = Dieser Link wurde ersetzt
door-link-was-replaced = Mit einem ersetzten Link gescannt
door-admits-nobody-any-more = Er lässt niemanden mehr ein. Bitten Sie den Veranstalter um einen neuen.
door-count-conflicts-offline-scans =
    { $count ->
        [one] { $count } Konflikt bei Offline-Scans
       *[other] { $count } Konflikte bei Offline-Scans
    }
order-number-label = Bestellung { $number }
door-in-at-entry = Drin seit { $entry }
door-came-on-entries = War da am { $entries }
door-add-ons-list = Extras: { $list }
door-add-on-used = eingelöst
undo = Rückgängig
let-in = Einlassen
door-admit-now-anyway = Trotzdem jetzt einlassen
door-admit-today-anyway = Trotzdem heute einlassen
door-scan-code-ticket-or = Scannen Sie den Code eines Tickets oder fügen Sie seinen Text ein. Das darf jeder.
door-another-seller-sold-admits = Es stammt von einem anderen Verkäufer und gilt nicht an Ihrem Eingang. Es wurde nicht entwertet.
door-not-event-at-door = Es gilt nicht für Ihre Veranstaltung. Es wurde nicht entwertet.
door-name-your-event-first = Wählen Sie zuerst Ihre Veranstaltung
door-this-ticket-is-valid = Dieses Ticket ist gültig
door-let-them-in = Bitte einlassen.
door-ticket-used-now = Das Ticket ist jetzt entwertet.
door-not-used-up-if-admit = Es wurde nicht entwertet. Bei Einlass heute gilt es an seinem eigenen Tag nicht mehr.
door-several-events-today-ticket = Sie haben heute mehrere Veranstaltungen. Das Ticket wurde nicht entwertet.
door-my-event-let-them = Das ist meine Veranstaltung: einlassen
door-sell-ticket-counts-once = Sie verkaufen dieses Ticket. Drücken Sie die Schaltfläche beim Einlass.
door-let-them-in-them-in = Einlassen
door-checking-does-not-use = Die Prüfung entwertet ein Ticket nicht. Das geschieht erst beim Einlass durch den Verkäufer.
door-already-used-at-time = Bereits verwendet, um { $time }
door-holder-came-in-on = Der Einlass war am { $time }.
door-ticket-not-valid = Dieses Ticket ist ungültig
door-event-at-door = Die Veranstaltung an Ihrem Eingang
door-tickets-other-events-then = Tickets Ihrer anderen Veranstaltungen werden dann abgewiesen. Für Ihr Team erstellen Sie auf der Seite der Veranstaltung je Eingang einen Link.
not-named = Nicht gewählt
the-ticket = Das Ticket
door-text-qr-code-or = Der Text des QR-Codes oder der Datei. Ein Scanner, der mit Enter endet, sendet ihn ab.
your-gate = Ihr Eingang
door-tickets-sell-such-as = Für Tickets, die Sie verkaufen, etwa „Eingang B“. Jedes gültige wird sofort entwertet, und eine zweite Prüfung nennt Zeit und Ort.
door-use-the-camera = Kamera verwenden
venue = Ort
door-ask-organiser-new-one = Bitten Sie den Veranstalter um einen neuen.
door-count-scans-not-uploaded =
    { $count ->
        [one] { $count } Scan noch nicht hochgeladen.
       *[other] { $count } Scans noch nicht hochgeladen.
    }
door-no-network-checking-against =
    { $count ->
        [one] Kein Netz. Geprüft wird mit der Liste von { $clock } ({ $count } Ticket).
       *[other] Kein Netz. Geprüft wird mit der Liste von { $clock } ({ $count } Tickets).
    }
door-no-network-no-list = Kein Netz und keine Liste.
door-page-needs-network-working = Diese Seite braucht ein Netz: Offline geht es nur mit HTTPS.
door-page-needs-network-browser = Diese Seite braucht ein Netz: Dieser Browser kann Codes nicht offline prüfen. Aktualisieren Sie ihn oder nehmen Sie ein anderes Handy.
door-works-offline-too-list =
    { $count ->
        [one] Geht auch offline, mit der Liste von { $clock } ({ $count } Ticket).
       *[other] Geht auch offline, mit der Liste von { $clock } ({ $count } Tickets).
    }
door-loading-the-list = Liste wird geladen …
not-undone = Nicht rückgängig gemacht
door-another-event-no-longer = Es gilt für eine andere Veranstaltung oder einen anderen Eingang, ist ungültig oder neuer als die Liste. Das klärt nur ein Scan mit Netz.
door-not-on-the-list = Nicht auf der Liste
not-checked = Nicht geprüft
no-response = Keine Antwort
door-scan-ticket-again-will = Scannen Sie das Ticket erneut: Es zählt nicht doppelt.
checking = Wird geprüft …
door-browser-cannot-check-offline = Dieser Browser kann nicht offline prüfen
undone = Rückgängig gemacht
door-ticket-can-scanned-again = Das Ticket kann erneut gescannt werden.
door-there-more-type-more = Es gibt weitere. Geben Sie mehr vom Namen ein.
door-nobody-found-without-network = Niemand gefunden. Ohne Netz lassen sich nur Namen und Bestellnummern suchen.

## Printed tickets

pdf-ticket-number-of-count = Ticket { $number } von { $count }
tickets = Tickets
tickets-show = Tickets: { $show }
section = Block
row = Reihe
seat = Platz
pdf-admits-once-day-do = Er gilt einmal pro Tag. Geben Sie ihn nicht weiter.
pdf-admits-once-do-not = Er gilt einmal. Geben Sie ihn nicht weiter.
pdf-show-code-at-door = Zeigen Sie diesen Code am Einlass, auf Papier oder auf dem Bildschirm.
pdf-marks-character-shop-fonts = { $mark } steht für ein Zeichen, das den Schriften des Shops fehlt. Das Ticket ist gültig.

## Receipts

resale = Weiterverkauf
refund = Erstattung
refund-delayed = Erstattung, verzögert
receipt-refund-on-its-way = Erstattung, unterwegs
receipt-the-organiser-of-name = Veranstalter von { $name }
receipt-an-independent-seller = Unabhängiger Verkäufer
tax-rate = Steuersatz
net = Netto
tax = MwSt.
gross = Brutto
total = Summe
receipt-tax-rate-rate = Steuersatz { $rate }
credit-note = Stornobeleg
receipt = Beleg
receipt-seller-erased-their-account = Der Verkäufer hat sein Konto gelöscht.
card = Karte
tax-number = Steuernummer / USt-IdNr.
customer = Kunde
receipt-corrected-on = Berichtigt am { $date }. Der Kunde ist:
receipt-correct = Beleg berichtigen
receipt-correction-adds = Ist der Kunde falsch? Ändern Sie zuerst die <link>Angaben</link> oder den Namen auf der Rechnung. Eine Berichtigung ergänzt sie mit dem heutigen Datum auf dem Beleg und ersetzt eine frühere Berichtigung. Nummer und Beträge bleiben, und niemand erhält eine E-Mail.
receipt-shows-present-customer = Der Beleg zeigt den aktuellen Kunden.
date = Datum
method = Zahlungsart
corrects-receipt = Korrigiert Beleg
receipt-cancels-credit-note = Storniert Korrektur
receipt-all-prices-include-tax = Alle Preise enthalten die MwSt.
receipt-no-tax-is-charged = Es wird keine MwSt. berechnet.
receipt-buyer-bank-taken-amount = Die Bank des Käufers hat diesen Betrag zurückgebucht.
receipt-payment-never-collected-sale = Die Zahlung wurde nie eingezogen, daher ist der Verkauf storniert.
receipt-ticket-resold-amount-refunded = Das Ticket wurde weiterverkauft, und dieser Betrag wird erstattet.
receipt-refund-amount-did-not = Die Erstattung dieses Betrags ist nicht erfolgt. Ihr Stornobeleg wird hiermit storniert.
receipt-this-amount-is-refunded = Dieser Betrag wird erstattet.
receipts = Belege
amount = Betrag
receipt-marks-character-shop-fonts = { $mark } steht für ein Zeichen, das den Schriften des Shops fehlt.
receipt-title-page-page = { $title }, Seite { $page }
pdf-title = PDF: { $title }
receipt-net-net-tax-tax = Netto { $net }, MwSt. { $tax }
receipt-order-number = Beleg, Bestellung { $number }
receipt-back-to-the-order = Zurück zur Bestellung
sold-by = Verkäufer
through = Über
buyer = Käufer
receipt-method-all-in = { $method }, Gesamtpreis
receipt-paid-by-card-all = Online bezahlt, Gesamtpreis
receipt-refunded-so-far = Bisher erstattet
receipt-paid-after-refunds = Bezahlt nach Erstattungen
print = Drucken
receipt-receipts-order-number = Belege, Bestellung { $number }
receipt-receipts-for-order-number = Belege zur Bestellung { $number }
no-receipts = Keine Belege
receipt-tax-issued-paid = Einen Beleg mit MwSt. gibt es für bezahlte Bestellungen, wenn der Verkäufer seine Daten hinterlegt hat.
receipt-tax-of-title = MwSt. zu { $title }
receipt-save-as-pdf-title = Als PDF speichern: { $title }
receipt-save-as-pdf = Als PDF speichern

## Emails

email-ordered-tickets-address = Sie erhalten diese E-Mail, weil Sie mit dieser Adresse Tickets bestellt haben.
order-number-order-number = Bestellnummer
email-link-below-opens-tickets = Der Link unten öffnet Ihre Tickets ohne Passwort. Bewahren Sie diese E-Mail auf und leiten Sie sie nicht weiter.
ticket = Ticket
email-pdf-print-calendar-file = Ein PDF zum Drucken und ein Kalendereintrag sind angehängt.
email-pdf-print-attached = Ein PDF zum Drucken ist angehängt.
your-order = Ihre Bestellung
email-event-and-count-more = { $event } und { $count } weitere
seller = Verkäufer
note = Hinweis
email-net-at-rate = Netto zu { $rate } %
email-tax-at-rate = MwSt. zu { $rate } %
email-somebody-probably-asked-if = Sie erhalten diese E-Mail, weil jemand sie angefordert hat, vermutlich Sie. Waren Sie es nicht, hat sich nichts geändert, und Sie können sie ignorieren.
email-choose-a-new-password = Neues Passwort wählen
email-link-can-choose-new = Mit diesem Link wählen Sie ein neues Passwort. Er gilt einmal und für { $duration }.
email-is-this-your-address = Ist das Ihre Adresse?
email-link-confirm-address-works = Mit diesem Link bestätigen Sie Ihre Adresse. Er gilt einmal und für { $duration }.
email-confirm-the-address = Adresse bestätigen
email-account-address = Sie erhalten diese E-Mail, weil Ihr Konto diese Adresse hat.
email-new-api-key-account = Ein neuer API-Schlüssel für Ihr Konto
email-api-key-created-account = Für Ihr Konto wurde ein API-Schlüssel erstellt. Ein Programm kann damit in Ihrem Namen handeln.
email-if-did-not-create = Wenn Sie ihn nicht erstellt haben, widerrufen Sie ihn und ändern Sie Ihr Passwort.
email-show-your-keys = Schlüssel anzeigen
email-refund-does-not-affect = Diese Erstattung betrifft Ihre Tickets nicht.
email-tickets-no-longer-valid = Diese Tickets sind nicht mehr gültig.
email-bought-tickets-at-box = Sie haben diese Tickets an der Kasse gekauft, daher erstattet Ihnen der Veranstalter { $amount }.
email-got-tickets-on-invoice = Sie haben diese Tickets auf Rechnung erhalten. Wurde sie bezahlt, erstattet der Veranstalter { $amount }.
email-your-refund-event = Ihre Erstattung: { $event }
email-please-contact-them-name = Bitte wenden Sie sich mit Ihrer Bestellnummer an ihn.
email-show-the-order = Bestellung anzeigen
refunded-event = Erstattet: { $event }
email-box-office-recorded-repaid = Die Kasse hat vermerkt, dass sie Ihnen { $amount } erstattet hat.
email-invoice-cancelled-event = Rechnung storniert: { $event }
email-organiser-cancelled-unpaid-invoice = Der Veranstalter hat Ihre offene Rechnung storniert. Sie müssen { $amount } nicht zahlen.
changed-event = Geändert: { $event }
email-seller-changed-tickets = Der Verkäufer oder der Shop hat die Veranstaltung, das Datum, den Ort oder die Plätze Ihrer Tickets geändert.
email-changed-ask-for-refund = Passt Ihnen das nicht, beantragen Sie auf der Seite Ihrer Bestellung eine Erstattung.
email-changed-ask-for-refund-sent = Passt Ihr Ticket nicht, beantragen Sie auf der Seite Ihrer Bestellung eine Erstattung. Der Verkäufer oder der Shop entscheidet.
email-tickets-are-now = So lauten die Tickets jetzt.
email-show-your-tickets = Tickets anzeigen
email-refund-cancelled-show-been = Die Erstattung für diese abgesagte Veranstaltung ist erfolgt.
email-payment-never-collected-order = Ihre Zahlung wurde nie eingezogen. Die Bestellung ist daher storniert, und ihre Tickets sind ungültig.
email-credit-note-event = Stornobeleg: { $event }
email-credit-note-attached = Ihr Stornobeleg ist angehängt.
email-your-new-tickets-event = Ihre neuen Tickets: { $event }
email-box-office-exchanged-tickets = Die Kasse hat Tickets Ihrer Bestellung umgetauscht. Die alten Codes gelten nicht mehr.
email-no-longer-valid = Nicht mehr gültig: { $event } · { $ticket }
email-tickets-order-now-nothing = Diese Tickets enthält Ihre Bestellung jetzt. Es wurde nichts abgebucht oder erstattet.
confirm-now = Jetzt bestätigen
pay-now = Jetzt bezahlen
email-joined-waiting-list-event = Sie erhalten diese E-Mail, weil Sie auf der Warteliste dieser Veranstaltung stehen.
email-turn-event = Sie sind dran: { $event }
email-tickets-become-free-held = Es sind Tickets frei geworden. Sie sind { $duration } lang für Sie reserviert.
email-after-they-go-next = Danach gehen sie an die Nächsten auf der Warteliste.
email-held-for-duration-event = Für { $duration } reserviert: { $event }
email-free-tickets-held-another = Diese kostenlosen Tickets sind noch { $duration } für Sie reserviert.
email-if-do-not-confirm = Wenn Sie bis dahin nicht bestätigen, werden sie für andere frei.
email-tickets-held-another-their = Diese Tickets sind noch { $duration } zum festen Preis für Sie reserviert.
email-if-do-not-pay = Wenn Sie bis dahin nicht bezahlen, gehen sie zurück in den Verkauf.
email-address-given-tickets = Sie erhalten diese E-Mail, weil diese Adresse für diese Tickets angegeben wurde.
email-tickets-moved-another-address = Tickets gehen an eine andere Adresse
email-buyer-or-organiser-corrected = Der Käufer oder der Veranstalter hat die Adresse für Tickets korrigiert, die wir Ihnen gesendet hatten. Die Codes in jener E-Mail gelten nicht mehr.
email-if-did-not-buy = Haben Sie sie nicht gekauft, ist nichts zu tun. Gehören sie Ihnen und haben Sie das nicht veranlasst, wenden Sie sich an den Veranstalter.
email-other-orders-not-changed = Ihre anderen Bestellungen sind unverändert.
event = Veranstaltung
email-tickets-event = Sie erhalten diese E-Mail, weil Sie Tickets für diese Veranstaltung haben.
cancelled-event = Abgesagt: { $event }
email-event-cancelled-waiting-list = Diese Veranstaltung ist abgesagt, daher endet ihre Warteliste. Ihr Platz darauf war kostenlos.
further-tickets = Weitere Tickets
email-show-the-event = Veranstaltung anzeigen
email-event-cancelled-tickets-no = Diese Veranstaltung ist abgesagt, und ihre Tickets sind nicht mehr gültig.
email-refunding-card-paid-do = Wir erstatten { $amount } auf das Zahlungsmittel, mit dem Sie bezahlt haben. Sie müssen nichts tun. Die Gutschrift kann einige Tage dauern.
email-money-goes-back-person = Das Geld geht an die Person zurück, die Ihre Tickets bezahlt hat.
moved = Verlegt
email-event-now-takes-place = Diese Veranstaltung findet nun am { $time } statt. Ort: { $place }. Alle Tickets bleiben gültig.
email-event-now-begins-days = Diese Veranstaltung beginnt nun am { $time }. Ort: { $place }. Alle Tickets bleiben gültig. Ihre Tagestickets gelten für { $days }.
email-it-was-name = Bisher hieß sie „{ $name }“.
email-on-at = Bisher: { $start }, { $place }.
email-it-was-on-start = Bisheriger Termin: { $start }.
email-it-was-at-place = Bisheriger Ort: { $place }.
email-if-cannot-come-ask = Wenn Sie nicht kommen können, beantragen Sie bis { $time } auf der Seite Ihrer Bestellung eine Erstattung. Für unbenutzte Tickets, die Sie bezahlt haben und noch besitzen, wird sie sofort gewährt.
email-from-the-organiser = Vom Veranstalter
reminder = Erinnerung
email-event-starts-on-show = Diese Veranstaltung beginnt am { $time }. Zeigen Sie Ihren Code am Einlass.
email-event-starts-days = Diese Veranstaltung beginnt am { $time }. Ihre Tagestickets gelten für { $days }. Zeigen Sie Ihren Code am Einlass.
email-open-tickets-once-before = Öffnen Sie Ihre Tickets einmal, bevor Sie losgehen, oder speichern Sie das PDF: Ihr Handy zeigt sie dann auch ohne Netz.
email-if-bank-still-shows = Zeigt Ihre Bank noch einen Betrag an, wird er in einigen Tagen freigegeben oder zurückgebucht.
email-had-outage-checking-payments = Wir hatten eine Störung und prüfen die Zahlungen aus dieser Zeit. Wenn Sie bezahlt haben, erhalten Sie entweder Ihre Tickets mit einer weiteren E-Mail oder Ihr Geld zurück.
email-thank-order = Vielen Dank für Ihre Bestellung.
email-organiser-needs-answers = Der Veranstalter braucht noch Angaben von Ihnen. Öffnen Sie Ihre Tickets, und wählen Sie „Namen und Angaben“.
email-thank-payment = Vielen Dank für Ihre Zahlung.
email-your-tickets-event = Ihre Tickets: { $event }
email-no-longer-held-event = Nicht mehr reserviert: { $event }
email-time-confirm-run-out = Die Zeit zum Bestätigen ist abgelaufen. Diese Tickets sind nun für andere frei.
email-time-pay-run-out = Die Zeit zum Bezahlen ist abgelaufen. Diese Tickets sind wieder im Verkauf, und Sie haben nichts bezahlt.
email-time-pay-run-out-tickets = Die Zeit zum Bezahlen ist abgelaufen. Diese Tickets sind nicht mehr reserviert.
email-no-longer-available-event = Nicht mehr erhältlich: { $event }
email-tickets-order-no-longer = Tickets dieser Bestellung sind nicht mehr erhältlich, daher ist sie storniert.
email-you-have-paid-nothing = Sie haben nichts bezahlt.
email-sent-to-you = An Sie gesendet
email-seller-says-they-sent = Der Verkäufer gibt an, Ihnen diese Tickets gesendet zu haben.
email-if-nothing-arrived-ask = Ist nichts angekommen, beantragen Sie auf der Seite der Bestellung eine Erstattung. Der Verkäufer kann sie nicht ablehnen.
email-not-sent-in-time = Nicht rechtzeitig gesendet
email-seller-not-sent-tickets = Der Verkäufer hat diese Tickets nicht rechtzeitig gesendet. Sie erhalten Ihr Geld zurück.
email-seller-sends-tickets-address = Der Verkäufer sendet Ihre Tickets für { $event } an diese Adresse. Sie erhalten dafür keinen Code.
email-if-they-not-done = Geschieht das nicht bis { $deadline }, erhalten Sie Ihr Geld zurück.
email-earlier-refund-had-not = Eine frühere Erstattung hatte Sie nicht erreicht.
email-money-ticket-resold = Das ist das Geld für Ihr weiterverkauftes Ticket.
email-tickets-no-longer-valid-others = Diese Tickets sind nicht mehr gültig. Ihre anderen sind nicht betroffen.
email-taken-tickets-back-no = Wir haben diese Tickets zurückgenommen. Für sie ist kein Betrag mehr zu erstatten.
email-bank-did-not-take = Ihre Bank hat die Erstattung nicht angenommen, daher haben wir Ihnen { $amount } auf anderem Weg gezahlt.
email-given-back-bank-may = Wir haben { $amount } erstattet. Die Gutschrift kann einige Tage dauern.
email-partly-refunded-event = Teilweise erstattet: { $event }
email-given-back-bank-may-take = Wir haben { $sum } von { $total } erstattet. Die Gutschrift kann einige Tage dauern.
email-your-tickets-stay-valid = Ihre Tickets bleiben gültig.
email-order-shows-which-tickets = Ihre Bestellung zeigt, welche Tickets erstattet sind.
email-refund-delayed-event = Ihre Erstattung verzögert sich: { $event }
email-you-get-a-refund = Sie erhalten eine Erstattung über { $amount }.
email-tried-give-money-back = Wir wollten Ihr Geld erstatten, aber es ist nicht angekommen.
email-late-refund-contact = Bitte wenden Sie sich an uns, falls wir das noch nicht mit Ihnen geklärt haben.
email-know-about-will-try = Wir wissen davon und versuchen es erneut. Sie müssen nichts tun.
email-money-back-from-bank = Geld zurück von Ihrer Bank: { $event }
email-disputed-payment-bank-given = Sie haben diese Zahlung reklamiert, und Ihre Bank hat Ihnen das Geld zurückgegeben.
email-asked-money-back-cannot = Sie haben eine Erstattung beantragt. Wir können diese Bestellung nicht erstatten.
email-asked-money-back-cannot-refund = Sie haben eine Erstattung beantragt. Wir können diese Tickets nicht erstatten.
email-no-refund-event = Keine Erstattung: { $event }
the-reason = Der Grund:
email-somebody-asked-us-send = Sie erhalten diese E-Mail, weil jemand die Tickets dieser Adresse angefordert oder sie für Tickets angegeben hat. Waren Sie es nicht, können Sie sie ignorieren.
email-your-tickets-and-orders = Ihre Tickets und Bestellungen
email-link-leads-orders-address = Der Link führt zu den Bestellungen dieser Adresse.
email-show-your-orders = Bestellungen anzeigen
email-here-tickets-again-use = Hier sind noch einmal Ihre Tickets. Verwenden Sie diese Codes, denn eine korrigierte Adresse kann frühere ersetzen.
email-link-also-leads-other = Er führt auch zu den anderen Tickets, die als Gast mit dieser Adresse bestellt wurden. Eine Stunde lang können Sie damit die Tickets in einem Konto sichern oder Ihre Adresse löschen.
email-somebody-entered-address-if = Sie erhalten diese E-Mail, weil jemand diese Adresse eingegeben hat. Kennen Sie die Person nicht, ignorieren Sie die E-Mail.
email-accepted-tickets-address = Sie erhalten diese E-Mail, weil Sie mit dieser Adresse Tickets angenommen haben.
email-offered-tickets-somebody = Sie erhalten diese E-Mail, weil Sie jemandem Tickets angeboten haben.
email-listed-ticket-resale = Sie erhalten diese E-Mail, weil Sie ein Ticket zum Weiterverkauf angeboten haben.
email-address-address-not-confirmed = { $address } (Adresse nicht bestätigt)
somebody = Jemand
email-tickets-for-you-event = Tickets für Sie: { $event }
email-offers-tickets-costs-nothing =
    { $count ->
        [one] { $sender } bietet Ihnen ein Ticket an. Das kostet nichts, und Sie brauchen kein Konto.
       *[other] { $sender } bietet Ihnen { $count } Tickets an. Das kostet nichts, und Sie brauchen kein Konto.
    }
email-link-works-once-whoever = Der Link gilt einmal und für { $duration }. Wer ihn zuerst öffnet, kann annehmen. Geben Sie ihn daher nicht weiter.
email-see-the-offer = Angebot ansehen
email-accepted-tickets-show-code =
    { $count ->
        [one] Sie haben ein Ticket angenommen. Zeigen Sie den Code am Einlass.
       *[other] Sie haben { $count } Tickets angenommen. Zeigen Sie den Code am Einlass.
    }
email-transfer-accepted-event = Übertragung angenommen: { $event }
email-link-used-accept-tickets =
    { $count ->
        [one] Über Ihren Link wurde ein Ticket angenommen.
       *[other] Über Ihren Link wurden { $count } Tickets angenommen.
    }
email-new-holder-code-their = Der neue Inhaber hat einen eigenen Code. Ihrer gilt nicht mehr, weder in der E-Mail noch auf Papier.
email-show-your-other-tickets = Ihre anderen Tickets anzeigen
email-nobody-accepted-transfer-event = Niemand hat Ihre Übertragung angenommen: { $event }
email-link-expired-still-hold =
    { $count ->
        [one] Der Link ist abgelaufen. Sie haben weiterhin ein Ticket, und Ihr Code ist unverändert.
       *[other] Der Link ist abgelaufen. Sie haben weiterhin { $count } Tickets, und Ihr Code ist unverändert.
    }
email-ticket-no-longer-valid = Ihr Ticket ist nicht mehr gültig: { $event }
email-person-who-bought-ticket = Der Käufer dieses Tickets hat sein Geld zurückerhalten, oder seine Zahlung ist fehlgeschlagen.
email-code-no-longer-works = Der Code gilt nicht mehr. Fragen Sie die Person, die es Ihnen gesendet hat.
email-listed-for-resale-event = Zum Weiterverkauf angeboten: { $event }
email-when-sells-refunded-card = Bei einem Verkauf erstatten wir { $price } auf das Zahlungsmittel, mit dem Sie bezahlt haben.
email-code-does-not-work = Solange das Ticket angeboten wird, gilt Ihr Code nicht. Ziehen Sie das Angebot zurück, um es selbst zu nutzen.
email-show-the-listing = Angebot anzeigen
email-ticket-sold-event = Ihr Ticket ist verkauft: { $event }
email-refunding-card-paid = Wir erstatten { $refund } auf das Zahlungsmittel, mit dem Sie bezahlt haben.
email-payment-came-too-late = Diese Zahlung konnte die Bestellung nicht mehr abschließen, Sie haben dafür also keine Tickets erhalten. Wenn Sie auch auf anderem Weg bezahlt haben, bleiben diese Tickets gültig.
email-payment-may-still-arrive = Ihre Zahlung ist noch offen. Geht sie noch durch, erhalten Sie entweder die Tickets oder Ihr ganzes Geld zurück.
email-buyer-code-their-own = Der Käufer hat einen eigenen Code. Ihrer gilt nicht mehr, weder in der E-Mail noch auf Papier.
email-buyer-payment-failed-listing = Die Zahlung des Käufers ist fehlgeschlagen, daher ist das Angebot beendet.
email-nobody-bought-in-time = Niemand hat es rechtzeitig gekauft, daher ist das Angebot beendet.
email-ticket-used-at-door = Das Ticket wurde am Einlass verwendet, daher ist das Angebot beendet.
email-organiser-no-longer-allows = Der Veranstalter erlaubt keinen Weiterverkauf mehr, daher ist das Angebot beendet.
email-listing-ended-payment-cannot = Das Angebot ist beendet, weil Ihre Zahlung derzeit nicht für einen Weiterverkauf erstattet werden kann.
email-ticket-not-resold = Ihr Ticket wurde nicht weiterverkauft: { $event }
email-nothing-is-refunded = Es wird nichts erstattet.
email-ticket-still-yours-code = Das Ticket gehört weiterhin Ihnen, und Ihr Code gilt wieder.
email-show-your-ticket = Ticket anzeigen
email-joined-waiting-list-list-event = Sie erhalten diese E-Mail, weil Sie auf der Warteliste dieser Veranstaltung stehen.
email-tickets-for-resale-event = Tickets im Weiterverkauf: { $event }
email-other-buyers-reselling-tickets = Andere Käufer verkaufen Tickets für diese Veranstaltung weiter. Sie sind nicht für Sie reserviert: Wer zuerst bestellt, erhält sie.
email-keep-place-on-waiting = Sie behalten Ihren Platz auf der Warteliste. Über weitere Angebote schreiben wir nicht.
email-now-price-event = Jetzt { $price }: { $event }
email-watch-ticket-can-stop = Sie erhalten diese E-Mail, weil Sie dieses Ticket beobachten. Auf seiner Seite können Sie das beenden.
email-price-ticket-watch-changed = Der Preis eines Tickets, das Sie beobachten, hat sich geändert.
email-show-the-ticket = Ticket anzeigen
email-line-closed-event = Nicht mehr im Verkauf: { $event }
email-line-closed = Das Ticket, auf das Sie gewartet haben, wurde aus dem Verkauf genommen. Ihr Platz in der Warteschlange entfällt, ebenso eine Reservierung für Sie.
email-line-closed-reason = Sie erhalten diese E-Mail, weil Sie auf dieses Ticket gewartet haben.
email-in-line-ticket-can = Sie erhalten diese E-Mail, weil Sie auf dieses Ticket warten. Auf seiner Seite können Sie die Warteschlange verlassen.
email-ticket-waiting-free-again = Das Ticket, auf das Sie warten, ist wieder frei. Es ist { $duration } lang für Sie reserviert.
email-after-offered-next-in = Danach wird es der nächsten Person angeboten.
buy-it = Kaufen
email-no-code-ticket-passed = Kein Code: Dieses Ticket wurde übertragen, zum Weiterverkauf angeboten oder erstattet.
email-show-each-code-at = Zeigen Sie jeden Code am Einlass.
email-no-code-passed-on = (kein Code: übertragen, zum Weiterverkauf angeboten oder erstattet)
email-show-each-code-pdf = Zeigen Sie jeden Code aus dem PDF am Einlass.

## Error pages

failure-page-open-too-long = Diese Seite war zu lange geöffnet, oder Sie haben sich inzwischen an- oder abgemeldet. Es wurde nichts ausgeführt. Ihre Eingaben sind noch da: Prüfen Sie sie und senden Sie sie erneut.
failure-browser-sent-no-cookie = Ihr Browser hat kein Cookie mitgesendet, daher wissen wir nicht, ob das Formular von Ihnen stammt. Es wurde nichts ausgeführt. Senden Sie es erneut. Hilft das nicht, erlauben Sie im Browser Cookies für diese Website.
failure-not-possible-at-moment = Das ist im Moment nicht möglich.
a-moment = einem Moment
failure-form-out-date = Dieses Formular ist veraltet
failure-came-from-another-site = Das kam von einer anderen Website
failure-another-site-asked-in = Eine andere Website hat dies in Ihrem Namen angefordert, daher haben wir es nicht ausgeführt. Falls Sie es von dieser Website gesendet haben, muss der Betreiber Ihre Adresse mit --public-url angeben.
another-address = Eine andere Adresse
failure-belongs-somebody-else = Das gehört jemand anderem
failure-signed-in-but-another = Sie sind angemeldet, aber diese Seite gehört zu einem anderen Konto.
failure-this-account-is-banned = Dieses Konto ist gesperrt
failure-can-neither-buy-nor = Es kann weder kaufen noch verkaufen.
failure-not-for-this-account = Nicht für dieses Konto
failure-only-approved-accounts-sell = Hier verkaufen nur freigegebene Konten
failure-if-organise-events-at = Wenn Sie hier Veranstaltungen anbieten, bitten Sie den Betreiber, Ihr Konto freizugeben. Betreiber schalten Konten unter /operator/sellers frei, auch ihr eigenes.
failure-role-does-not-allow = Ihre Rolle erlaubt das nicht.
nothing-here = Nicht gefunden
failure-there-no-such-page = Diese Seite gibt es nicht. Vielleicht ist die Adresse falsch oder der Inhalt wurde entfernt.
failure-too-many-orders-ran = Zu viele Ihrer Bestellungen sind abgelaufen
failure-can-hold-tickets-again = Sie können in { $duration } wieder Tickets reservieren.
failure-a-little-too-fast = Etwas zu schnell
failure-more-requests-came-from = Von hier kamen zu viele Anfragen. Versuchen Sie es in { $duration } erneut.
failure-lost-sight-request = Der Stand Ihrer Anfrage ist unklar
failure-may-been-done-or = Vielleicht wurde sie ausgeführt. Senden Sie sie noch einmal: Sie wird nie doppelt ausgeführt.
failure-many-people-want-tickets = Gerade möchten sehr viele Menschen Tickets
failure-nothing-done-nothing-charged = Es wurde nichts ausgeführt oder abgebucht. Ihre Reservierungen bleiben bestehen. Versuchen Sie es in { $duration } erneut.
failure-sales-pause-moment = Der Verkauf pausiert kurz
failure-servers-agreeing-on-who = Unsere Server stimmen sich gerade ab. Es wurde nichts ausgeführt oder abgebucht. Ihre Reservierungen bleiben bestehen.
failure-something-of-ours-broke = Bei uns ist ein Fehler aufgetreten
failure-not-fault-nothing-charged = Es liegt nicht an Ihnen. Diese Seite hat nichts abgebucht.
failure-that-did-not-work = Das hat nicht geklappt
failure-form-could-not-read = Das Formular war nicht lesbar. Gehen Sie zurück und senden Sie es erneut.
failure-page-opens-by-itself = Diese Seite öffnet sich von selbst, sobald es geht.
failure-send-it-again = Erneut senden
back = Zurück
failure-if-write-us-name = Wenn Sie uns schreiben, nennen Sie diese Anfrage: { $request_id }

## Rejections, by the API's code

refusal-ticket_reserved = Jemand war etwas schneller.
refusal-ticket_reserved_by_you = Sie haben dieses Ticket bereits reserviert.
refusal-ticket_sold = Dieses Ticket wurde gerade verkauft.
refusal-ticket_withdrawn = Das Ticket ist nicht im Verkauf.
refusal-sale_ended = Der Verkauf dieses Tickets ist beendet.
refusal-seller_banned = Dieses Ticket ist nicht erhältlich.
refusal-own_ticket = Dieses Ticket verkaufen Sie selbst.
refusal-too_many_locks = Mehr Tickets können Sie nicht reservieren. Bezahlen Sie zuerst eines oder geben Sie eines frei.
refusal-ticket_available = Dieses Ticket ist wieder frei: Sie können es kaufen.
refusal-line_closed = Die Warteschlange für dieses Ticket wurde gerade geschlossen.
refusal-no_line = Für zusammen angebotene Tickets gibt es keine Warteschlange.
refusal-show_merged = Diese Veranstaltung wurde mit einer anderen zusammengelegt. Die Tickets werden dort verkauft.
refusal-withdrawn_by_operator = Der Shop hat dieses Ticket aus dem Verkauf genommen.
refusal-face_value_required = Dieser Shop verlangt den Originalpreis des Tickets.
refusal-above_face_value = Dieser Shop erlaubt keinen Preis über dem Originalpreis.
refusal-line_full = Die Warteschlange für dieses Ticket ist voll.
refusal-too_many_places = In mehr Warteschlangen können Sie nicht stehen. Verlassen Sie zuerst eine.
refusal-too_many_watchers = Mehr Personen können diesen Preis nicht beobachten.
refusal-too_many_watches = Mehr Preise können Sie nicht beobachten. Geben Sie zuerst einen auf.
refusal-ticket_not_editable = Ein Käufer hat dieses Ticket, daher lässt sich der Preis nicht ändern.
refusal-ticket_not_withdrawn = Das Ticket ist bereits im Verkauf, oder ein Käufer hat es.
refusal-order_expired = Die Zeit zum Bezahlen ist vorbei.
refusal-order_cancelled = Diese Bestellung ist storniert.
refusal-order_complete = Diese Bestellung ist bereits bezahlt.
refusal-payment_in_progress = Eine Zahlung läuft. Warten Sie zuerst auf Ihre Bank.
refusal-extensions_used_up = Mehr Zeit können wir Ihnen nicht geben.
refusal-attempts_used_up = Für diese Bestellung ist kein weiterer Zahlungsversuch möglich.
refusal-answers_required = Beantworten Sie zuerst die Pflichtfragen.
refusal-answers_closed = Die Weitergabe ist beendet. Angaben kann nur noch der Veranstalter ändern.
refusal-nothing_to_correct = Diese Bestellung hat keine Angabe für den Beleg. Fügen Sie eine Frage hinzu, deren Antwort auf dem Beleg steht, und beantworten Sie sie zuerst.
refusal-payment_abandoned = Diese Zahlung wurde abgebrochen. Sie können erneut bezahlen.
refusal-payments_off = Dieser Shop nimmt hier keine Zahlungen an. Kaufen Sie Ihre Tickets beim Veranstalter.
refusal-idempotency_key_reused = Wir haben dieses Formular schon mit Ihrer ersten Eingabe ausgeführt. Prüfen Sie das Ergebnis, bevor Sie es erneut senden.
refusal-incomplete_set = Tickets für eine Gruppe werden nur zusammen verkauft und umgetauscht. Wählen Sie alle aus.
refusal-slot_closed = Diese Uhrzeit ist geschlossen. Wählen Sie eine andere.
refusal-season_over = Diese Saison hat keinen kommenden Termin.
refusal-season_room_active = Kein Verkauf, solange einer der Termine einen Warteraum hat.
refusal-season_total_changed = Der Gesamtpreis hat sich inzwischen geändert. Noch ist nichts reserviert: Dies sind die aktuellen Preise.
refusal-renewals_only = Derzeit können nur bisherige Inhaber ihre Plätze verlängern.
refusal-renewal_over = Die Frist für Verlängerungen ist abgelaufen.
refusal-not_renewable = Einer dieser Plätze ist schon verlängert, oder diese Bestellung berechtigt nicht dazu.
refusal-sold_out = Es sind nicht mehr genug Tickets übrig.
refusal-all_held = Die letzten Tickets sind reserviert. Unbezahlte kommen zurück: Versuchen Sie es bald erneut.
refusal-guest_has_order = Sie haben schon Tickets reserviert. Bezahlen Sie sie, geben Sie sie frei oder melden Sie sich an.
refusal-stock_available = Es gibt wieder Tickets: Sie können sie jetzt reservieren.
refusal-ticket_required = Ein Extra gibt es nur mit einem Ticket für diese Veranstaltung. Wählen Sie auch ein Ticket. Wenn Sie schon eines haben, öffnen Sie zuerst den Link aus der E-Mail dazu in diesem Browser, oder melden Sie sich an.
refusal-other_gate = Das ist ein Extra, das keinen Einlass zur Veranstaltung gewährt. Scannen Sie es an einem Eingang für seine Kategorie.
refusal-verified_account_required = Für diese Veranstaltung brauchen Sie ein Konto mit bestätigter E-Mail-Adresse.
refusal-ticket_changed = Es wurde nichts abgebucht. Prüfen Sie die Änderung und bezahlen Sie nur, wenn Sie einverstanden sind.
refusal-version_mismatch = Jemand hat dies im selben Moment geändert. Noch ist nichts gespeichert: Speichern Sie erneut.
refusal-version_too_low = Das geht noch nicht: Ein Betreiber muss zuerst die Version des Clusters anheben.

## Errors, by the API's code and field. English pages show the API's own message instead

error-invalid = Das ist ungültig. Prüfen Sie Ihre Eingabe.
error-invalid-email = Geben Sie eine E-Mail-Adresse wie name@example.org ein.
error-invalid-password = Verwenden Sie 8 bis 128 Zeichen und kein verbreitetes Passwort.
error-invalid-newPassword = Verwenden Sie 8 bis 128 Zeichen und kein verbreitetes Passwort.
error-invalid-price = Geben Sie einen Preis wie 20,00 ein.
error-ambiguous = Das ist mehrdeutig. Lassen Sie Tausendertrennzeichen weg.
error-required = Füllen Sie dieses Feld aus.
error-too_long = Das ist zu lang.
error-too_large = Das ist zu groß.
error-too_many_decimals = Das hat zu viele Nachkommastellen.
error-raw_card_number = Geben Sie hier nie eine Kartennummer ein.
error-rate_limited = Es gab zu viele Versuche. Versuchen Sie es später erneut.
error-too_many_requests = Sie haben das zu oft angefordert. Versuchen Sie es später erneut.
error-wrong_address = Dieser Shop hat eine andere Webadresse.
error-account_required = Dafür brauchen Sie ein Konto.
error-account_too_new = Ihr Konto wurde für diesen Verkauf zu spät erstellt.
error-banned = Dieses Konto ist gesperrt.
error-invalid_credentials = E-Mail-Adresse oder Passwort ist falsch.
error-wrong_password = Das Passwort ist falsch.
error-password_too_short = Betreiber brauchen ein Passwort mit mindestens 12 Zeichen.
error-email_required = Geben Sie Ihre E-Mail-Adresse ein.
error-email_not_proven = Öffnen Sie zuerst einen neuen Link aus „Meine Tickets finden“.
error-link_invalid = Dieser Link ist unvollständig, verbraucht oder abgelaufen.
error-awaits_bank_transfer = Eine Bestellung wartet auf Ihre Überweisung. Warten Sie auf die Tickets, oder stornieren Sie die Bestellung, wenn Sie noch nichts überwiesen haben.
error-balance_open = Ihr Konto hat noch einen Saldo oder ein Ticket zu senden.
error-organiser_has_sales = Sie haben eine kommende Veranstaltung mit verkauften Tickets.
error-refunds_owed = Ihre Käufer warten noch auf Erstattungen.
error-last_administrator = Nur Ihr Konto verwaltet diesen Shop. Geben Sie zuerst einem anderen Konto diese Rolle.
error-too_many_api_keys = Mehr Schlüssel sind nicht möglich.
error-above_max_price = Die übrigen Tickets kosten mehr.
error-no_adjacent_seats = So viele Plätze sind nicht nebeneinander frei.
error-buyer_limit = So viele Tickets sind für diese Veranstaltung pro Person nicht erlaubt.
error-add_on_limit = So viel ist von diesem Extra pro Person nicht erlaubt.
error-too_many_tickets = Das sind zu viele Tickets für eine Bestellung.
error-too_many_guest_orders = Registrieren Sie sich für weitere Bestellungen.
error-too_many_locks_from_address = Aus Ihrem Netz sind zu viele unbezahlte Tickets reserviert.
error-currencies_differ = Eine Bestellung kann nur eine Währung haben.
error-price_changed = Der Preis hat sich geändert.
error-price_not_available = Dieser Preis ist nicht verfügbar.
error-price_too_small = Dieser Preis ist für eine Kartenzahlung zu niedrig.
error-sale_not_started = Der Verkauf hat noch nicht begonnen.
error-sale_suspended = Der Verkauf ist ausgesetzt.
error-show_cancelled = Diese Veranstaltung ist abgesagt.
error-pass_has_order = Sie haben schon Tickets reserviert. Bezahlen Sie sie oder geben Sie sie frei.
error-not_your_turn = Sie sind noch nicht dran.
error-room_full = Sie sind gleich dran. Warten Sie einen Moment.
error-turn_missed = Ihre Zeit ist abgelaufen. Betreten Sie den Warteraum erneut.
error-rank_used = Dieser Platz wurde schon genutzt. Betreten Sie den Warteraum erneut.
error-foreign_token = Dieser Platz gehört zu einem anderen Konto.
error-order_refunded = Diese Bestellung wurde erstattet.
error-already_refunded = Dieses Ticket wurde bereits erstattet.
error-not_refundable = Es gibt nichts zu erstatten.
error-refund_asked = Ihr Antrag wartet noch auf eine Antwort.
error-refund_refused = Ihr Antrag wurde abgelehnt.
error-refund_deadline_passed = Die Frist für Erstattungen ist vorbei.
error-already_admitted = Der Inhaber wurde bereits eingelassen.
error-not_admitted = Dieser Scan hat das Ticket nicht entwertet.
error-too_many_undos = Scans dieses Tickets wurden zu oft zurückgenommen.
error-not_holder = Dieses Ticket gehört nicht Ihnen.
error-ticket_admitted = Dieses Ticket wurde bereits verwendet.
error-ticket_offered = Dieses Ticket wird gerade übertragen. Nehmen Sie es zuerst zurück.
error-ticket_listed = Dieses Ticket wird zum Weiterverkauf angeboten. Ziehen Sie es zuerst zurück.
error-ticket_resold = Dieses Ticket wurde weiterverkauft.
error-ticket_transferred = Dieses Ticket wurde übertragen.
error-ticket_refunded = Dieses Ticket wurde erstattet.
error-sent_by_seller = Der Verkäufer sendet dieses Ticket, daher lässt es sich hier nicht übertragen.
error-transfer_closed = Tickets dieser Veranstaltung lassen sich nicht mehr übertragen oder weiterverkaufen.
error-transfer_used = Die Übertragung wurde schon angenommen.
error-transfer_cancelled = Die Übertragung wurde abgebrochen.
error-transfer_expired = Die Übertragung ist abgelaufen.
error-own_transfer = Ihre eigene Übertragung können Sie nicht annehmen.
error-too_many_offers = Es gab zu viele Übertragungen und Angebote.
error-resale_forbidden = Der Veranstalter erlaubt keinen Weiterverkauf.
error-resale_price_too_high = Sie können höchstens verlangen, was Sie bezahlt haben.
error-charge_not_captured = Ihre Zahlung wird noch verarbeitet. Versuchen Sie es später erneut.
error-charge_disputed = Die Zahlung wurde reklamiert, daher ist kein Weiterverkauf möglich.
error-charge_too_old = Die Zahlung ist älter als 180 Tage, daher ist kein Weiterverkauf möglich.
error-nothing_paid = Ein kostenloses oder erstattetes Ticket lässt sich nicht weiterverkaufen.
error-paid_at_box_office = Ein Ticket von der Kasse lässt sich nicht weiterverkaufen.
