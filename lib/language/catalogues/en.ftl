### The source of all texts that buyers and gates see.
### `$count` is a number, and all other variables are text. A name in angle brackets marks a link or an emphasis.

## The language, and its patterns for dates (https://unicode.org/reports/tr35/tr35-dates.html)

language-name = English
format-full = E d MMM y
format-without-year = E d MMM
format-day-month-year = d MMM y
format-month-year = MMM y
format-month = LLL
format-clock = HH:mm

## All pages

order-number = Order { $number }
free = Free
page-lowest-to-highest = { $lowest } to { $highest }
page-price-must-greater-than = Price must be greater than 0
page-changed-meanwhile = Somebody has changed a field that you have edited too. Nothing is saved yet: check the marked fields, and save again.
page-changed-meanwhile-to = Changed meanwhile to “{ $value }”. Save again to replace that.
page-emptied-meanwhile = Emptied meanwhile. Save again to keep your value.
page-your-turn-name = Your turn: { $name }
page-you-hold-name = You hold { $name }
page-number-in-line = Number { $position } in line for { $name }
page-waiting-tickets-name = Waiting for tickets to { $name }
page-put-on-sale = Put on sale
page-held-by-a-buyer = Held by a buyer
page-changed-released-or-sold = Changed, released or sold
page-tickets-held-for-you = Tickets held for you
page-order-updated = Order updated
page-cancelled-tickets-not-yours = Cancelled: the tickets are not yours any more
page-paid-tickets-yours = Paid: the tickets are yours
page-paid-just-after-time = Paid just after time ran out: the tickets were still free and are yours
page-tickets-exchanged-at-box = Tickets exchanged at the box office
page-refunded-all-or-in = Refunded, all or in part
page-time-ran-out = Time ran out
page-seller-gets-email-address = The seller gets your email address, and sends you this ticket. If they are late, you are refunded.
page-get-seller-own-code = You get the seller’s own code, not the organiser’s ticket. It admits only where the seller scans it.
count-seconds =
    { $count ->
        [one] { $count } second
       *[other] { $count } seconds
    }
count-minutes =
    { $count ->
        [one] { $count } minute
       *[other] { $count } minutes
    }
count-hours =
    { $count ->
        [one] { $count } hour
       *[other] { $count } hours
    }
count-days =
    { $count ->
        [one] { $count } day
       *[other] { $count } days
    }
page-show-counted = Show { $counted }
time-left = { $time } left
page-another-buyer-more = another buyer has it for { $time } more
page-skip-to-the-content = Skip to the content
page-sales-pause-moment = Sales pause for a moment.
page-may-little-old = This page may be a little old. Nothing is charged, and tickets that you hold stay yours.
look-again = Look again
page-prices-all-in-no = Prices are all in. No fees are added.
page-orders-and-refunds = Orders and refunds
page-check-a-ticket = Check a ticket
help-contact = Help: { $contact }
terms = Terms
privacy = Privacy
legal-notice = Legal notice
sell-tickets = Sell tickets
page-organise-an-event = Organise an event
page-cannot-reached-at-moment = We cannot be reached at the moment.
page-continues-by-itself = This page continues by itself. What you typed stays here, and tickets that you hold stay yours.
main = Main
my-tickets = My tickets
operate = Operate
sell = Sell
menu = Menu
back-office = Back office
my-orders = My orders
sign-up = Sign up
language = Language
page-which-of-the-two = Which of the two?
page-before-clocks-go-back = Before the clocks go back
page-after-clocks-go-back = After the clocks go back
history = History
page-log-entry-index = Log entry { $index }
other-dates = Other dates:
sold-out-sold-out = sold out
count-more = { $count } more
page-how-many-tickets = How many tickets?
copied = Copied

## The front page

home-write-day-such-as = Write a day such as 2027-07-25
home-last-day-before-first = The last day is before the first
home-what-s-on = What’s on
results = Results
home-results-for-words = Results for “{ $words }”
count-events =
    { $count ->
        [one] { $count } event
       *[other] { $count } events
    }
home-count-events-for-words =
    { $count ->
        [one] { $count } event for “{ $words }”
       *[other] { $count } events for “{ $words }”
    }
search-events = Search events
home-event-artist-team-venue = Event, artist, team, venue
search = Search
home-filter-by-date-city = Filter by date, city or price
from = From
until = Until
city = City
any = Any
lowest-price = Lowest price
highest-price = Highest price
currency = Currency
apply = Apply
home-nothing-found-so-far = Nothing found so far
home-there-more-search-through = There is more to search through.
nothing-found = Nothing found
home-try-fewer-words-or = Try fewer words, or other filters.
home-show-all-events = Show all events
home-nothing-on-sale-yet = Nothing is on sale yet
home-as-soon-as-ticket = As soon as a ticket is for sale, it appears here.
home-create-an-event = Create an event
home-sell-a-ticket = Sell a ticket
home-buyers-hold-tickets-not = Buyers hold these tickets, and have not paid yet. Open one to see until when, and to wait in line for it.
single-tickets = Single tickets
home-more-on-sale-than = More is on sale than this list can show. Search for your event.
pages = Pages
home-back-first-page = Back to the first page
more = More

## Events and their seats

money = { $symbol }{ $number }
event-first-and-next = { $first } and { $next }
place-section = Section { $section }
place-section-row-seats =
    { $count ->
        [one] { $section }, row { $row }, seat { $seats }
       *[other] { $section }, row { $row }, seats { $seats }
    }
place-section-row = { $section }, row { $row }
place-section-seats =
    { $count ->
        [one] { $section }, seat { $seats }
       *[other] { $section }, seats { $seats }
    }
place-row-seats =
    { $count ->
        [one] Row { $row }, seat { $seats }
       *[other] Row { $row }, seats { $seats }
    }
place-row = Row { $row }
place-seats =
    { $count ->
        [one] Seat { $seats }
       *[other] Seats { $seats }
    }
event-no-refunds = This event has no refunds.
event-can-request-refund-until = You can request a refund until { $end }.
event-organiser-decides-each-refund = The organiser decides each refund request.
event-doors-open-clock = Doors open { $clock }
event-presented-by-organiser = Presented by { $organiser }
organiser-no-coming-events = No events are announced at the moment.
organiser-legal-details = About the organiser
ends-end = Ends { $end }
event-doors-ends-end = { $doors }, ends { $end }
event-code-from-seller-not = This code is from the seller, not from the event's organiser. It admits only where the seller scans it.
zone = { $city } time
few-left = Few left
event-no-tickets-on-sale = No tickets on sale
sold-out = Sold out
event-sold-out-for-now = Sold out for now
event-was-start-at-place = Was { $start }, at { $place }
was-start = Was { $start }
event-was-at-place = Was at { $place }
was-name = Was “{ $name }”
free-tickets = Free tickets
from-price = from { $price }
draft = Draft
event-on-sale-from-day = On sale from { $day }, { $clock }
event-not-on-sale-yet = Not on sale yet
event-the-sale-has-ended = The sale has ended
event-not-for-sale = Not for sale
event-choose-at-least-one = Choose at least one ticket.
event-code-not-valid-event = This code is not valid for this event.
event-too-many-wrong-codes = Too many wrong codes came from your network. Try again in a few minutes.
lowest-each = { $lowest } each
event-lowest-to-highest-each = { $lowest } to { $highest } each
event-you-sell-it = You sell it
event-it-is-your-turn = It is your turn
event-your-place-in-line = Your place in line
event-go-on-order = Go on with your order
event-price-changed-meanwhile-nothing = The price has changed meanwhile. Nothing is held yet: these are the prices now
from-time = From { $time }
entry-time = Entry { $time }
add-on-no-admission = Add-on, no admission
event-add-ons = Add-ons
event-add-on-needs-ticket = An add-on is no ticket for the event. Choose it with a ticket, or after you have bought one.
event-on-sale-until = On sale until { $time }
event-add-on-limit = “{ $name }” is limited to { $max } for each buyer, and you have { $held } so far.
event-sale-of-name-has-ended = The sale of “{ $name }” has ended.
event-only-count-left-together = These categories share their places. Left for your choice in total: { $count }.
event-all-days = All days
order-see-add-ons = See the add-ons for this event
event-no-longer-on-sale = No longer on sale
event-only-left-at-price = Only { $count } left at this price
until-time = Until { $time }
event-first-then-next = { $first }, then { $next }
later-prices = Later: { $prices }
event-chose-prices-tickets = You chose { $count } prices for { $tickets } tickets
event-choose-one-categories = Choose one of the categories
event-choose-to-count-tickets = Choose 1 to { $count } tickets
event-holds-other-order = You still hold { $order }. To keep that order as well, <link>pay for it first</link>.
event-release-other-order = Release it, and take these tickets instead
event-pay-or-release-other = Nothing is changed. Pay for your other order first, or agree to release it
event-seats-alone-for-now = At the moment, seats from the map cannot be in one order with other tickets. Order the seats alone, or choose numbers in place of seats
event-field-or-stage = Field or stage
stage = Stage
event-nearer-to-the-front = Nearer to the front
further-back = Further back
previous-sections = Previous sections
more-sections = More sections
all-sections = All sections
event-choose-at-most-count-seats =
    { $count ->
        [one] You can choose only { $count } seat. Untick it to choose another.
       *[other] You can choose at most { $count } seats. Untick one to choose another.
    }
event-limit-counts-seats-and-standing = Seats and standing tickets count together, and the limit for one buyer is { $count }.
event-only-single-seats-left = Only single seats are left
event-at-most-count-seats = At most { $count } seats together
event-only-count-left = Only { $count } left
event-price-changed-meanwhile-nothing-held = A price has changed meanwhile. Nothing is held yet: these are the prices now.
event-another-buyer-moment-faster = Another buyer was a moment faster. Nothing is held.
event-another-buyer-moment-faster-nothing = Another buyer was a moment faster. Nothing is held yet: these seats are left.
event-changed-since-link = This event has changed since your link was made. Check its date and venue.
event-not-on-sale = Not on sale
other-seats = Other seats
event-count-free-from-price = { $count } free, from { $price }
event-another-buyer-faster-nothing = Another buyer was faster, so nothing is held yet. Choose other seats.
event-another-buyer-faster-nothing-held = Another buyer was faster, so nothing is held yet. We have chosen the nearest comparable seats for you: { $place }.
event-choose-at-least-one-seat = Choose at least one seat
standard = Standard
event-one-less-label = One less: { $label }
event-one-more-label = One more: { $label }
your-seats = Your seats
event-price-of-place = Price of { $place }
continue = Continue
resale-tickets = Resale tickets
the-event = The event
event-no-resale-tickets-at = No resale tickets at the moment
event-doors-open-at-clock = Doors open at { $clock }
also-on = Also on
more-dates = More dates
event-tickets-no-longer-valid = Its tickets are no longer valid. Everybody who paid is refunded without asking, and gets an email.
about = About
other-dates-other-dates = Other dates
all-dates = All dates
event-all-dates-of-name = All dates of { $name }
event-there-no-further-dates = There are no further dates.
later-dates = Later dates
calendar-monday = Mon
calendar-tuesday = Tue
calendar-wednesday = Wed
calendar-thursday = Thu
calendar-friday = Fri
calendar-saturday = Sat
calendar-sunday = Sun
calendar-earlier-month = Earlier month
calendar-later-month = Later month
calendar-choose-another-day = This day is no longer on sale. Choose another day.
calendar-full = Full
calendar-closed = Closed
calendar-times-on-day = Times on { $day }
event-set-price-for-people = { $price } for { $count } people
event-dates-that-match = Dates that match your search
event-code-valid-applied = Your code { $valid } is applied.
event-code-has-ended = This code is no longer valid.
event-code-used-up = This code is used up. If your own unpaid order has it, complete or release that order.
event-discount-for-count =
    { $count ->
        [one] It is for one ticket.
       *[other] It is for up to { $count } tickets.
    }
event-instead-of = instead of
event-price-instead-of = { $price } instead of { $before }
event-code-not-for-waiting = Your code does not apply to tickets from the waiting list.
order-code-lowers-nothing = This code does not lower the price of these tickets.
order-code-after-turn = The code is not applied, because your turn in the waiting room has ended. Pay this price, or release the tickets and join the waiting room again.
order-code-after-price-change = A price has changed since you chose these tickets, so the code cannot be added. Your tickets stay held at the price shown here.
discount-name = Discount: { $name }
remove-it = Remove it
event-do-code = Do you have a code?
code = Code
event-takes-place-at-several = It takes place at several venues at that time.
event-nothing-on-sale-date = Nothing is on sale for the date in your link. These dates are.
zoom-out = Zoom out
event-tap-map-zoom-in = Tap the map to zoom in.
zoom-in = Zoom in
event-map-of-the-sections = Map of the sections
event-organiser-plan-venue = The organiser’s plan of the venue
event-choose-a-section = Choose a section.
sections = Sections
count-free = { $count } free
event-skip-the-seats = Skip the seats
seat-map = Seat map
seats = Seats
row-name = Row { $name }
seat-label = Seat { $label }
event-sections-drawn-one-below = The sections are drawn one below the other, not where they are in the venue.
kept-back = Kept back
taken = Taken
also-chosen = Also chosen
event-chosen-so-far = Chosen so far
event-plan-of-the-venue = Plan of the venue
event-tickets-not-sold-by = These tickets are not sold by the event’s organiser, but by others who have listed them here.
event-offer-own-code = The seller’s own code, not the organiser’s ticket
event-offer-sent-by-seller = Sent to you by the seller
event-wait-in-line-seat = Wait in line for the seat that you chose
event-choose-seats-on-map = Choose seats on the map
event-filter-by-section-or = Filter by section or price
event-filter-by-price = Filter by price
show-these = Show these
event-no-two-seats-together = No two seats together are left
event-no-seats-together-left = No { $count } seats together are left
event-try-fewer-hold-second = Try fewer, and hold a second group afterwards.
event-no-such-seats-left = No such seats are left
event-try-another-section-higher = Try another section, a higher price, or fewer seats.
event-count-together-cheapest-first =
    { $count ->
        [one] Cheapest first
       *[other] { $count } together, cheapest first
    }
event-cheapest-choose-section-see = These are the { $count } cheapest. Choose a section to see others.
event-sell-ticket-event = Sell a ticket for this event
event-only-staff-see-draft = Only you and your staff see this draft.
event-you-organise-this-event = You organise this event.
manage-it = Manage it
event-buyers-hold-last-tickets = Buyers hold the last tickets. Those that are not paid for come back.
event-on-waiting-list = You are on the waiting list
event-when-tickets-come-back = When tickets come back and it is your turn, we hold them for you and send you an email.
event-leave-the-waiting-list = Leave the waiting list
event-or-choose-on-map = Or choose on the map
prices = Prices
event-no-fees-held-while = No fees. Held for you while you pay.
event-prices-include-tax = Prices include tax.
event-sign-in-to-buy = Sign in to buy
event-needs-account-confirmed = This event needs an account with a confirmed email address.
event-wait-tickets-come-back = Wait for tickets that come back
event-number-of-tickets = Number of tickets
category = Category
category-number = Category { $number }
standing = Standing
reduced = Reduced
event-join-the-waiting-list = Join the waiting list
event-sign-in-join-waiting = Sign in to join the waiting list
event-choose-your-seats = Choose your seats
event-from-buyers-who-cannot = From buyers who cannot come, for at most what they paid. You get a new code, and theirs no longer works.
event-choose-resale-tickets = Choose resale tickets
event-hold-resale-tickets = Hold resale tickets
event-more-resale-tickets = More resale tickets
event-seats-for-name = Seats for { $name }
event-back-to-the-event = Back to the event
event-choose-price-each-seat = Choose a price for each seat. Nothing is held yet.
event-choose-a-section-a-section = Choose a section
event-wait-seats-come-back = Wait for seats that come back
event-let-us-find-best = Let us find the best seats
event-sell-all-left = You sell all that is left
event-nobody-else-ticket-event = Nobody else has a ticket of this event on sale.
event-tickets-refunded-or-newly = Tickets that are refunded or newly listed appear here.
event-buyers-hold-last-tickets-not =
    { $count ->
        [one] A buyer holds the last ticket, and has not paid yet. If it is not paid in time, it goes to the first in its line.
       *[other] Buyers hold the last { $count } tickets, and have not paid yet. One that is not paid in time goes to the first in its line.
    }
event-wait-in-line = Wait in line
event-held-until-time = held until { $time }
event-count-in-line = { $count } in line
event-join-the-line = Join the line
event-count-them = These are { $count } of them.
event-price-of-seat = Price of { $seat }
event-another-buyer-just-taken = Another buyer has just taken { $seats }.
event-tickets-left =
    { $count ->
        [one] { $count } ticket is left. We hold yours while you pay.
       *[other] { $count } tickets are left. We hold yours while you pay.
    }
event-at-least-left = At least { $count } tickets are left. We hold yours while you pay.

## Single tickets

ticket-the-event-has-begun = The event has begun
available = Available
ticket-kept-next-in-line = Kept for the next in line
sold = Sold
ticket-refunded-off-sale = Refunded, off sale
off-sale = Off sale
ticket-on-sale = Your ticket is on sale.
ticket-your-changes-are-saved = Your changes are saved.
ticket-you-are-in-line = You are in line.
ticket-left-line = You have left the line.
ticket-will-email-when-price = We will email you when the price changes.
ticket-will-hear-no-more = You will hear no more of this ticket's price.
ticket-off-sale-or = The ticket is off sale, or will be as soon as nobody holds it.
ticket-new-price-set = The new price is set.
ticket-your-ticket-is-saved = Your ticket is saved.
ticket-the-price-has-changed = The price has changed
you-saw = You saw
ticket-it-costs-now = It costs now
ticket-nothing-held-nothing-charged = Nothing is held and nothing is charged. Do you want it at the new price?
ticket-buy-for-price = Buy for { $price }
no-thanks = No, thanks
all-events = All events
starts = Starts
ticket-on-sale-until = On sale until
ticket-more-seats-event = More seats of this event
ticket-price-and-purchase = Price and purchase
ticket-all-in-no-fees = All in. No fees are added.
ticket-not-sold-by-event = Not sold by the event’s organiser, but by somebody who has listed it here.
ticket-from-buyer-who-cannot = From a buyer who cannot come, for at most what they paid.
ticket-manage-the-event = Manage the event
ticket-this-ticket-is-yours = This ticket is yours.
ticket-you-hold-this-ticket = You hold this ticket.
ticket-go-on-to-pay = Go on to pay
ticket-event-begun-nobody-can = The event has begun, so nobody can buy this ticket any more.
ticket-sale-ended-nobody-can = The sale has ended, and nobody can buy this ticket any more.
ticket-see-other-tickets = See other tickets
ticket-seller-no-longer-here = Its seller is no longer here, so nobody can buy this ticket.
ticket-buy-tickets-event = Buy tickets for this event
ticket-buy-ticket-price = Buy this ticket for { $price }
ticket-held-while-pay-nothing = It is held for you while you pay. Nothing is charged before you choose to pay.
ticket-another-buyer-has-it = Another buyer has it.
ticket-sold-refunded-not-on = It was sold and refunded, and is not on sale at the moment.
ticket-seller-taken-off-sale = The seller has taken it off sale.
ticket-stop-telling-me-about = Stop telling me about its price
ticket-tell-me-when-price = Tell me when its price changes
ticket-nearest-seats-on-sale = Nearest seats on sale
ticket-it-is-your-turn = It is your turn.
ticket-kept-more = The ticket is kept for you for { $time } more.
ticket-number-in-line = You are <strong>number { $position }</strong> of { $count } in line.
ticket-another-buyer-until = Another buyer has it until { $time }.
ticket-if-released-first-in = If it is released, the first in line gets it offered, and nobody else can take it meanwhile.
ticket-leave-the-line = Leave the line
ticket-lose-place-if-join = You lose your place. If you join again, you are the last.
leave = Leave
ticket-held-by-another-buyer = Held by another buyer until { $time }. If it is not paid by then, it goes to the first in line.
ticket-held-by-another-buyer-if = Held by another buyer. If it is not paid in time, it goes to the first in line.
ticket-count-people-in-line =
    { $count ->
        [one] One person is in line.
       *[other] { $count } people are in line.
    }
ticket-you-sell-this-ticket = You sell this ticket.
ticket-event-begun-nobody-can-buy = Its event has begun, so nobody can buy it any more. To sell it all the same, edit it and keep it on sale after the start.
ticket-sale-ended-sell-all = Its sale has ended. To sell it all the same, edit it and set a later end.
ticket-from-next-release-on = From its next release on it costs { $next_price }.
edit = Edit
ticket-correct-date-place-or = Correct date, place or title
ticket-set-its-next-price = Set its next price
ticket-next-price-in-currency = Next price in { $currency }
ticket-buyer-holds-ticket-at = A buyer holds the ticket at today’s price. The next price counts once it is free again. Leave it empty to keep today’s.
ticket-is-the-price-right = Is the price right?
ticket-if-press-button-below = If it is, press the button below once more.
set = Set
ticket-take-it-off-sale = Take it off sale
ticket-nobody-can-buy-any = Nobody can buy it any more.
ticket-buyer-who-holds-may = The buyer who holds it may still buy it. If it is released, it is off sale.
ticket-take-off-sale = Take off sale
ticket-buyer-got-money-back = Its buyer got the money back. The seat stays off sale until you sell it again.
ticket-it-is-off-sale = It is off sale.
ticket-leave-empty-keep = Leave it empty to keep { $price }.
ticket-put-on-sale-again = Put it on sale again
ticket-all-your-sales = All your sales
listing-face-value = Face value { $amount }
listing-sellers-note = The seller’s note
listing-bought-as = You bought: { $tickets }.
listing-stranded = Nobody can buy this ticket at the moment. Its event was merged into another, and the shop has to move it first.
listing-not-adjacent = Not next to each other
listing-no-offer-for-number = No offer has this number of tickets
listing-held-come-back = Buyers hold the last tickets, and have not paid yet. Those that are not paid in time are on sale again, so come back then.
listing-withdrawn-by-shop = Withdrawn by the shop
listing-others-or-last = { $others } or { $last }
listing-sold-only-in-quantities = The seller sells these tickets only { $quantities } at a time.
listing-try-quantities = Some sellers keep their seats together. You can buy { $quantities } at a time.
listing-others-are-ticked = Nothing is held yet. We have ticked the seller’s other seats for you.
listing-buy-count-for-total = Buy { $count } tickets for { $total }
listing-no-line = Cannot be waited for
listing-held-without-line = Held by another buyer. If it is not paid in time, it is on sale again. Tickets that were listed together have no line.
listing-change-all = Change the whole listing
listing-change-and-relist = Change its note or face value first
listing-manage-as-operator = Manage as operator

## The waiting room

room-opens-with-the-sale = Opens with the sale
room-letting-people-in = Letting people in
room-paused-no-ticket-free = Paused: no ticket is free
closed = Closed
room-turn-over-join-waiting = Your turn is over; join the waiting room again
room-under-a-minute = Under a minute
room-wait-unknown = Not known yet
count-min = { $count } min
waiting-room = Waiting room
room-tickets-event-sold-through = Tickets for this event are sold through a waiting room.
room-everybody-who-joins-before = Everybody who joins before the sale opens gets a place by lot. Being early within that time makes no difference.
room-sale-open-people-let = The sale is open. People are let in in the order in which they joined.
room-sign-in-to-join = Sign in to join
room-join-the-waiting-room = Join the waiting room
room-sale-needs-account-confirmed = This sale needs an account with a confirmed email address, created before { $time }.
room-sale-needs-account-confirmed-email = This sale needs an account with a confirmed email address.
room-account-one-place-however = An account has one place, however many devices it uses.
room-in-draw = You are in the draw
room-places-drawn-when-sale = Places are drawn when the sale opens. Everybody who has joined by then has the same chance.
room-you-are-in-line = You are in line
room-ahead-of-you-about = Ahead of you, about
estimated-wait = Estimated wait
tickets-left = Tickets left
room-no-ticket-free-at = No ticket is free at the moment. Those that are not paid for come back, and you keep your place.
room-go-on-within-then = Go on within { $duration }. You then have 10 minutes to choose tickets.
choose-tickets = Choose tickets
room-all-tickets-sold-there = All tickets are sold. There is no need to wait any longer.
room-see-other-events = See other events
room-keep-page-open-updates = Keep this page open: it updates by itself. Your place is saved in this browser, so reloading neither helps nor harms.
room-how-can-i-check = How can I check that the draw is fair?
room-draw-follows-from-secret = The draw follows from a secret number, which was fixed in advance and is published when the sale opens. This is its fingerprint (SHA-256):
room-draw-sale-postponed-after = This is draw { $draw }, because the sale was postponed after it had opened. Everybody who joined before takes part again.
room-anybody-can-check-public = Anybody can check <link>the public record</link>, and your place in it, with this command:
room-anybody-can-check-public-record = Anybody can check <link>the public record</link> with this command:
room-everybody-who-joins-before-sale = Everybody who joins before the sale opens gets a place by lot.
room-tickets-event-sold-through-waiting = Tickets for this event are sold through a waiting room. You choose them when it is your turn.
room-on-sale-from-time = On sale from { $time }
room-sale-opens-in-time = The sale opens in { $time }.
room-many-people-joining-right = Many people are joining right now. This page keeps trying by itself.
room-time-left-choose-tickets = { $time } left to choose tickets

## Orders, payments and refunds

complimentary = Complimentary
cash = Cash
card-terminal = Card terminal
invoice = Invoice
paid-to-the-organiser = Paid to the organiser
card-online = Online
no-name = No name
order-refund-asked-for = Refund asked for
refund-granted = Refund granted
order = Order
order-event-count-tickets = { $event } · { $count } tickets
order-title-and-count-more = { $title } and { $count } more
order-refunded-by-the-bank = Refunded by the bank
not-paid = Not paid
ended = Ended
order-payment-not-collected-yet = Payment not collected yet
ran-out = Ran out
order-waiting-for-payment = Waiting for payment
order-waiting-for-the-bank = Waiting for the bank
partly-refunded = Partly refunded
confirmed = Confirmed
on-invoice = On invoice
paid = Paid
refunded = Refunded
order-cancelled-by-you = Cancelled by you
payment-declined = Payment declined
order-ticket-taken-off-sale = A ticket was taken off sale
order-released-by-an-operator = Released by an operator
cancelled = Cancelled
order-price-below-least-card = The total is below the least that this shop can charge. An order of more tickets, or one without a discount, may work.
order-price-above-most-card = The price is above the most that a card can be charged. The seller has to change it.
order-no-card-can-charged = No card can be charged this price. The seller has to change it.
order-card-cannot-used-purchase = The card cannot be used for this purchase.
order-account-not-enough-money = The account has not enough money on it.
order-the-card-has-expired = The card has expired.
order-security-code-wrong = The security code is wrong.
order-postal-code-wrong = The postal code is wrong.
order-way-to-pay-has-expired = This way to pay has expired.
order-bank-could-not-reached = The bank could not be reached. Try again in a moment.
order-bank-could-not-process = The bank could not process the payment.
order-card-used-too-often = The card was used too often in a short time.
order-bank-wants-ask-which = Your bank wants to ask you, which is not possible here. Try another card.
order-were-not-confirmed-as = You were not confirmed as the owner of the card.
order-bank-gave-no-reason = The bank gave no reason.
withdrawn = Withdrawn
invoice-cancelled = Invoice cancelled
under-review = Under review
order-waits-for-the-dispute = Waits for the dispute
order-delayed-by-the-shop = Delayed by the shop
order-owed-by-box-office = Owed by the box office
order-on-its-way = On its way
order-nothing-to-pay-back = Nothing to pay back
order-repaid-by-box-office = Repaid by the box office
order-paid-in-another-way = Paid in another way
order-returned-by-the-bank = Returned by the bank
order-did-not-arrive = Did not arrive
order-the-whole-order = The whole order
order-part-price = A part of the price
resold-tickets = Resold: { $tickets }
order-event-cancelled-tickets = Event cancelled: { $tickets }
order-waits-until-bank-decided = It waits until your bank has decided your dispute.
order-refund-waits-for-seller = It has not been paid yet, because the money has to come back from the seller first. You do not have to do anything.
order-delayed-on-side-not = It is delayed on our side, and has not reached your bank yet.
order-if-paid-invoice-please = If you have paid the invoice, please contact them with your order number.
order-bought-at-box-office = You bought at the box office, so please contact them with your order number.
order-may-take-bank-few = It may take your bank a few days to show it.
order-enter-your-name = Enter your name
order-name-on-the-ticket = Name on the ticket
order-ticket-number = Ticket { $number }
order-add-on-number = Add-on { $number }
order-optional = (optional)
order-tick-this-to-continue = Tick this to continue.
order-names-and-answers = Names and answers
order-save-the-answers = Save the answers
order-answers-are-saved = The answers are saved.
order-receipt-needs-correction = Saving does not change the <link>receipt</link>. For that, the organiser has to press “Correct the receipt” afterwards.
order-has-no-questions = The organiser asks nothing about this order.
order-terms-no-withdrawal = The terms apply, and there is no right of withdrawal for tickets with a fixed date.
order-can-request-refund-after = You can request a refund after the purchase. The seller decides.
order-only-shop-refuses-refund = You can request a refund after the purchase. Only the shop can refuse it.
order-sold-by-name = Sold by <name>{ $name }</name>.
order-sold-by-private-reseller = Sold by a private reseller.
order-sold-by-the-organiser = Sold by the organiser.
order-sold-by-private-seller = Sold by a private seller, not by the event’s organiser.
order-date-on-cancelled = The date on { $time } is cancelled
order-name-is-cancelled = { $name } is cancelled
order-this-event-is-cancelled = This event is cancelled
pays = Pays
is-declined = Is declined
order-too-little-money-on = Has too little money on it
order-asks-confirm-at-bank = Asks you to confirm at the bank
order-pays-but-bank-takes = Pays, but the bank takes its time
order-you-have-more-time = You have more time.
order-tickets-released-nothing-charged = The tickets are released. Nothing was charged.
order-address-corrected-tickets-on = The address is corrected, and your tickets are on their way to it.
order-your-name-is-saved = Your name is saved.
order-not-enough-tickets-were = Not enough tickets were left at the lowest price, so the rest have the next one.
order-best-seats-changed-while = The best seats changed while you chose. We hold the best that are free now, at the same price.
order-the-payment-was-declined = The payment was declined.
order-address-change-first = This is the address that we have. Change it first.
order-tick-at-least-one = Tick at least one ticket.
order-number-made-time = Order { $number }, made { $time }
order-the-organiser-repays-you = The organiser repays you
order-refund-on-way = Your refund is on its way
order-tickets-no-longer-valid =
    { $count ->
        [one] The ticket is no longer valid.
       *[other] The tickets are no longer valid.
    }
order-bank-given-money-back = Your bank has given you the money back
order-this-order-has-ended = This order has ended
order-import-undone = The organiser has taken back the import of these tickets: { $tickets }. Their codes no longer admit. This does not change what you paid. If you have not received new tickets, ask the organiser.
order-list-refunds-shows-what = The list of refunds shows what became of the money.
order-refund-did-not-arrive = Your refund did not arrive
order-money-came-back-us = The money came back to us. We know of it and will send it again.
order-went-back-as-list = { $amount } went back to you, as the list of refunds shows.
order-went-back-card-paid = { $amount } went back the way that you paid. It may take your bank a few days to show it.
order-tickets-no-longer-yours =
    { $count ->
        [one] The ticket is no longer yours.
       *[other] The tickets are no longer yours.
    }
order-refund-did-not-not-arrive = Your refund did not arrive.
order-know-until-sent-again =
    { $count ->
        [one] We know of it. Until it is sent again, your ticket stays valid.
       *[other] We know of it. Until it is sent again, your tickets stay valid.
    }
order-price-cannot-paid-by = This price cannot be paid by card
order-nothing-charged-cancel-payment = Nothing is charged. Cancel this payment if you want to release the tickets.
order-cancel-this-payment = Cancel this payment
order-bank-wants-confirm = Your bank wants you to confirm
order-confirm-payment-at-bank =
    { $count ->
        [one] Confirm the payment at your bank, then come back here. The ticket stays yours meanwhile.
       *[other] Confirm the payment at your bank, then come back here. The tickets stay yours meanwhile.
    }
order-go-to-the-bank = Go to the bank
order-pay-another-way = Pay another way
order-cancelling-this-payment = Cancelling this payment
order-pay-another-way-when-cancelled = You can pay another way as soon as your bank has cancelled it. If it has already been paid, it completes your order.
order-confirm-in-app-until = If your bank's app asks you, confirm the payment there. Your order is kept until { $time }. If your money arrives after the tickets are gone, you get all of it back.
order-cancelled-at-bank = You cancelled the payment at your bank.
order-unfinished-at-bank = The payment was cancelled or not completed at your bank.
order-debit-returns = If your bank has debited you for this attempt, that money comes back within a few days.
order-earlier-payment-unused = An earlier payment could not complete this order.
order-earlier-payment-open = Your bank is still processing an earlier payment for this order, so you need not pay again yet. If you do, you get one of the two payments back. If this notice disappears and you have no tickets, that payment has not gone through.
order-late-refund-pending = { $amount } goes back the way that you paid. You get an email when it has been sent.
order-other-payment-open = Your payment for an earlier order is still open. If you pay here too, both orders may complete, and you pay for both.
order-other-payment-link = Show the earlier order
order-other-browser-result = The browser in which you ordered shows the result of your payment.
order-payment-came-too-late = Your payment came too late
order-pay-or-release-first = You still hold these tickets. Pay for them or release them before you choose others.
order-finish-this-payment-first = This payment is still in progress. To choose other tickets, press “Pay another way” first.
order-online-banking = Online banking
order-leads-to-bank-pays-at-once = Leads to the bank, which pays at once
order-waiting-for-your-bank = Waiting for your bank
order-takes-longer-than-usual =
    { $count ->
        [one] This takes longer than usual. The ticket is kept for you until { $time }, and nothing is charged unless the order completes.
       *[other] This takes longer than usual. The tickets are kept for you until { $time }, and nothing is charged unless the order completes.
    }
order-takes-few-seconds-rarely =
    { $count ->
        [one] This takes a few seconds, rarely longer. You may stay or leave: you are charged only if the ticket is yours.
       *[other] This takes a few seconds, rarely longer. You may stay or leave: you are charged only if the tickets are yours.
    }
order-nothing-was-charged = Nothing was charged.
order-expired = Order expired
order-time-pay-over-tickets =
    { $count ->
        [one] The time to pay is over, and the ticket is no longer held for you. Nothing was charged.
       *[other] The time to pay is over, and the tickets are no longer held for you. Nothing was charged.
    }
order-look-for-tickets-again = Look for tickets again
order-look-if-still-there = Look if { $title } is still there
order-the-payment-has-lapsed = The payment has lapsed
order-bank-ended-payment-before =
    { $count ->
        [one] Your bank ended the payment before the money was taken. Nothing was charged, and the ticket is no longer yours.
       *[other] Your bank ended the payment before the money was taken. Nothing was charged, and the tickets are no longer yours.
    }
order-the-payment-was-was-declined = The payment was declined
order-nothing-charged-tickets-no =
    { $count ->
        [one] Nothing was charged, and the ticket is no longer held for you.
       *[other] Nothing was charged, and the tickets are no longer held for you.
    }
order-back-to-title = Back to { $title }
order-what-you-paid = What you paid
your-order-your-order = Your order
order-total = Total
order-total-including-tax = Total, including tax
credited = Credited
order-no-email-will-come = <strong>No email will come for this order.</strong> { $email } is not confirmed, and has had its emails about free tickets for today.
order-save-pdf-now-or = Save the PDF now, or have your tickets sent with <link>Find my tickets</link>.
order-email-tickets-goes =
    { $count ->
        [one] The email with your ticket goes to { $email }.
       *[other] The email with your tickets goes to { $email }.
    }
order-address-nobody-confirmed-gets = An address that nobody has confirmed gets only a few emails a day about free tickets.
order-if-none-comes-save = If none comes, save the PDF or use <link>Find my tickets</link>.
order-wrong-address-correct-it = Wrong address? Correct it
right-address = Right address
order-send-tickets-order-again = We send the tickets of this order again. Use the codes in that email: earlier ones may no longer work.
order-send-the-tickets-there = Send the tickets there
paid-paid = Paid.
order-tickets-still-yours =
    { $count ->
        [one] { $count } of { $total } tickets is still yours.
       *[other] { $count } of { $total } tickets are still yours.
    }
order-the-tickets-are-yours =
    { $count ->
        [one] The ticket is yours.
       *[other] The tickets are yours.
    }
order-the-add-ons-are-yours =
    { $count ->
        [one] The add-on is yours.
       *[other] The add-ons are yours.
    }
order-ticket-transferred = Sent to a friend
order-ticket-listed = Listed for resale
order-ticket-resold = Resold
order-seller-marked-as-sent = The seller has marked it as sent on { $time }. If nothing has arrived, ask for a refund below.
order-seller-sends-email-address = The seller sends it to your email address by { $time }. If not, you get your money back.
order-seller-is-gone = The seller’s account is closed, so do not count on this ticket. Unless it has been sent by { $time }, you get your money back.
order-delivery-waits-for-dispute = The seller does not have to send it until your bank has decided your dispute.
order-ticket-of-count = Ticket 1 of { $count }
order-ticket-no-code-while = This ticket has no code while it is offered for resale.
order-show-both-tickets = Show both tickets
order-show-all-count-tickets =
    { $count ->
        [one] Show the ticket
       *[other] Show all { $count } tickets
    }
order-no-code-show = This order has no code to show: its tickets were passed on, resold, refunded or withdrawn. <link>My tickets</link> has all that you hold.
order-date-venue-or-seat = The date, venue or seat has changed since you bought. If that does not suit you, ask for your money back below.
order-sent-ticket-changed = The date, venue or seat has changed since you bought. If your ticket does not fit, ask for a refund below. The seller or the shop decides.
order-refusal-ends = You can ask again from { $time }.
order-link-in-email-about = The link in the email about this order opens it again, on any device. To keep it in an account, <link>ask for a link to all your orders</link>.
order-tickets-no-longer-longer-valid = Its tickets are no longer valid.
order-organiser-repays-what-paid = The organiser repays what you paid at the box office.
order-what-paid-them-goes = What you paid for them goes back the way that you paid. You do not have to do anything.
order-this-event-has-moved = This event has moved
order-tickets-stay-valid-if = Your tickets stay valid. If you cannot come, <link>ask for a refund</link> before { $deadline }: it is granted at once.
order-ticket-changed-since-chose = A ticket has changed since you chose it
order-event-changed-since-chose = The event has changed since you chose your tickets
you-chose = You chose
order-it-is-now = It is now
order-time-left-pay-time = Time left to pay: { $time }
until-clock = (until { $clock })
order-offered-give-tickets-back = You offered to give tickets back. They stay valid until the seller accepts.
order-give-tickets-back = Give tickets back
order-which-tickets-do-not = Which tickets do you not need?
order-give-them-back = Give them back
order-ask-at-name-order = Ask at { $contact }, and name the order { $number }.
order-reply-email-confirmed-order = Reply to the email that confirmed your order, and name the order { $number }.
order-asked-money-back = You asked for your money back
order-on-will-find-answer =
    { $count ->
        [one] That was on { $time }. You will find the answer here. Until then your ticket stays valid.
       *[other] That was on { $time }. You will find the answer here. Until then your tickets stay valid.
    }
order-do-not-get-money = You do not get your money back for { $names }
order-do-not-get-money-back = You do not get your money back
order-answer-request = The answer to your request: “{ $reason }”
order-you-keep-the-ticket = You keep the ticket.
order-you-keep-these-tickets = You keep these tickets.
order-do-question = Do you have a question?
order-ask-money-back = Ask for your money back
order-time-refund-requests-over = The time for refund requests is over. Do you have a question?
order-for-which-tickets = For which tickets?
order-ask-for-a-refund = Ask for a refund
order-ask-for-amount-back = Ask for { $amount } back
order-do-question-first = Do you have a question first?
order-on-guest-list-as = On the guest list as { $name }
order-name-guest-list = Your name for the guest list
your-name = Your name
order-door-finds-tickets-by = The door finds your tickets by it.
order-save-the-name = Save the name
order-still-hold-tickets-until =
    { $count ->
        [one] You still hold the ticket until the time above is over.
       *[other] You still hold the tickets until the time above is over.
    }
order-try-another-card-more =
    { $count ->
        [one] Try another card or way to pay: you have one more attempt.
       *[other] Try another card or way to pay: you have { $count } more attempts.
    }
order-try-another-card = Try another card or way to pay.
confirm = Confirm
pay = Pay
order-waiting-for-your-your-bank = Waiting for your bank …
order-organiser-asks-door-finds = The organiser asks for it, and the door finds your tickets by it.
order-tickets-go-address-need = These tickets go to this address. You need no account.
order-card-number-goes-payment = Your payment details go to our payment provider and never come to us.
order-payment-provider-card-form = Our payment provider's form needs JavaScript.
order-test-cards-no-money = Test cards. No money moves.
order-get-the-free-tickets =
    { $count ->
        [one] Get the free ticket
       *[other] Get the free tickets
    }
pay-total = Pay { $total }
order-i-need-more-time = I need more time
order-release-these-seats = Release these seats
order-release-these-tickets =
    { $count ->
        [one] Release this ticket
       *[other] Release these tickets
    }
order-they-go-next-in =
    { $count ->
        [one] It goes to the next in line, or back on sale. Nothing is charged.
       *[other] They go to the next in line, or back on sale. Nothing is charged.
    }
release = Release
order-will-find-answer-here = You will find the answer here.
order-if-refund-granted-box = If a refund is granted, the box office repays you, and the ticket is no longer valid.
order-if-refund-granted-money = If a refund is granted, the money goes back the way that you paid, and the ticket is no longer valid.
your-reason = Your reason
order-may-leave-empty-seller = You may leave this empty. The seller reads it. You cannot change it later.
order-money-did-not-reach = The money did not reach you. We know of it, and it stays yours.
refunded-refunded = { $refunded } refunded
organiser-name = Organiser: { $name }
order-the-organiser-s-terms = The organiser’s terms
order-organiser-privacy-notice = The organiser’s privacy notice
order-that-was-all = That was all
order-back-to-the-newest = Back to the newest
order-no-orders-yet = No orders yet
order-tickets-hold-or-bought = Tickets that you hold or have bought appear here.
to-pay = To pay
waiting-lists = Waiting lists
waiting = Waiting
your-turn = Your turn
number-position = Number { $position }
order-past-and-ended = Past and ended
order-guest-keep-orders-in = You are a guest. <link>Keep your orders in an account</link>, or <other_link>erase your address</other_link>.
order-forget-them-in-browser = Forget them in this browser
older-orders = Older orders
order-count-minutes-left-pay =
    { $count ->
        [one] { $count } minute left to pay
       *[other] { $count } minutes left to pay
    }
order-count-seconds-left-pay = { $count } seconds left to pay
one-moment = One moment
order-no-answer-came-what = No answer came. What you typed is still here: send it again in a moment. It is never done twice.
order-payment-provider-card-form-does = Our payment provider's form does not load. Try again in a moment.
order-payment-provider-does-not = Our payment provider does not answer. Nothing was charged: try again in a moment.
order-cancelled = Cancelled

## Bank transfers

bank-transfer = Bank transfer
bank-ways-to-pay = Ways to pay
bank-guarantee = A bank transfer has a weaker guarantee than a card: this shop cannot see the bank account, so the organiser confirms your payment, and returns money that buys no ticket.
bank-offer = You get the account details next, and have until { $time } to pay.
bank-payer = Person or firm who pays
bank-payer-hint = The organiser finds your payment by this name too.
bank-enter-payer = Enter the name of the person or firm who pays.
bank-order-and-pay = Order, and pay { $total } by transfer
bank-too-late = This event starts too soon for a bank transfer.
bank-waiting-room = A bank transfer is not possible while this event has a waiting room.
bank-other-tickets = A bank transfer pays for only one event, and for no ticket from a resale.
bank-share-used = Only a share of the tickets may wait for a bank transfer, and this order would exceed it. Choose fewer or others, or try again in a few days.
bank-unverified = A bank transfer needs an account with a confirmed email address.
bank-pay-now-instead = You can <link>pay now</link> instead.
bank-ask-organiser = This shop has no other way to pay, but you can ask the organiser for tickets.
bank-guest-chooses-again = Release these tickets, sign up or sign in, and then choose them again.
bank-release-and-sign-up = Release the tickets and sign up
bank-link-sent = The link is on its way. Open it, and then come back to this page.
bank-address-is-confirmed = I have confirmed my address
bank-only-way = You order now, and pay by bank transfer.
bank-sign-up-first = <link>Sign up</link> or <other_link>sign in</other_link> before you choose tickets.
bank-confirm-first = You can <link>confirm yours now</link>, or at the checkout.
bank-category-left = { $category }: bank transfers are limited, so you can order at most { $count } at the moment.
bank-category-none = { $category }: too many tickets wait for a transfer. Try again in a few days.
bank-waiting = Waiting for the bank transfer
bank-bar = Bank transfer for { $name }, due { $date }
bank-due-date = Due { $date }
bank-payment-request = Payment request
bank-holder = Account holder
bank-iban = IBAN
bank-reference = Reference
bank-pay-by = Pay by
bank-please-transfer = Please transfer the amount to this account, and give the reference exactly as it is here.
bank-tickets-follow = The tickets are held for you. They come by email once the organiser has confirmed your payment, which can take a few days.
bank-overdue = The date to pay has passed, and the organiser has not confirmed your payment yet. If you have sent the money, you do not have to do anything. Otherwise send it now, because the tickets are held only until { $time }.
bank-do-not-pay-now = Please do not transfer anything at the moment, because the organiser's account is not available. If you have sent money already, they confirm your order or return the money.
bank-scan-code = Scan this code with your banking app.
bank-no-invoice = This payment request is not an invoice or a receipt.
bank-cancel-order = Cancel this order
bank-cancel-warning = The tickets go back on sale. If you have sent money already, the organiser returns it.
bank-ended = The tickets are no longer held for you.
bank-if-transferred = No card was charged. If you have sent a bank transfer for this order, please contact the organiser with your order number.
bank-do-not-pay = Do not pay for this order. If you have sent money already, the organiser returns it.
bank-do-not-pay-late = Do not pay for this order any more. If you have sent money already, the organiser confirms the order if its tickets are still free, and otherwise returns the money.
bank-voided = The organiser has taken back their confirmation of this order, so its tickets are no longer valid.
bank-money-due = The organiser has received { $amount } for this order, which has ended, and will return the money to you.
bank-money-repaid = The organiser has recorded that they have returned { $amount } in all for this order.
bank-refund-outlook = You paid by bank transfer. If the money does not come back, please contact them with your order number.
email-bank-request-event = Payment request: { $event }
email-bank-attached = The payment request is attached as a PDF.
email-bank-rescheduled-event = New date to pay: { $event }
email-bank-rescheduled = The organiser has changed the date by which to pay. Please do not send again what you have sent already.
email-bank-overdue-event = Payment reminder: { $event }
email-bank-ended-event = Order ended: { $event }
email-bank-money-event = Your bank transfer: { $event }
email-bank-replaces-amount = If an earlier email named another amount to return, this one replaces it.
email-bank-money-corrected = The organiser has corrected their record, and now lists no money to return for this order. If you are still waiting for money, please contact them with your order number.
email-bank-confirmed = Thank you. The organiser has confirmed your bank transfer.
email-bank-organiser-repays = You paid by bank transfer, so the organiser repays your { $amount }.
email-bank-still-waits = Your order is still held for your bank transfer, which is due by { $time }. If you no longer want the tickets, cancel the order on its page.

## Season tickets

season-ticket = Season ticket
season-ticket-name = Season ticket: { $name }
season-count-tickets =
    { $count ->
        [one] { $count } season ticket
       *[other] { $count } season tickets
    }
season-period = { $count } dates, from { $first } to { $last }
season-dates = Dates
season-one-card = Each seat has one card, which opens the gate on every date.
season-terms = If a date is cancelled, you get its share of the price back. If a date is moved, your seat moves with it, and you are not entitled to a refund.
season-seat-is-taken = One of these seats is not free on every date any more, so nothing is held yet. Choose another.
season-renewals-only-until = Only renewals until { $time }
season-holders-renew-first = To keep your seat, open your earlier order and press Renew. <link>We can email you its link.</link> The seats that are left go on sale afterwards.
season-renew = Renew
season-renew-name = Renew for { $name }
season-seats-yours-until = You can renew your seats until { $time }. Afterwards they go on sale.
season-do-not-renew = Do not renew this seat
season-seat-is-renewed = This seat is in a new order already.
season-seats-are-in-new-order = Your seats for { $name } are in a new order.
season-seat-cannot-be-renewed = One of these seats can no longer be renewed. Nothing is held yet: check the seats below.
season-seat-went-to-another = Somebody else has this seat on one of the dates. Please ask the organiser for another.
season-seat-has-no-price = This seat has no price in the new season at the moment. Please ask the organiser.
season-renew-rest-later = One order takes at most { $count } seats. Renew the others once you have paid.
season-tickets-are-yours =
    { $count ->
        [one] The season ticket is yours.
       *[other] The { $count } season tickets are yours.
    }
season-card-number = Card { $number }
season-lost-card = Lost this card?
season-old-card-stops = You get a new card for this seat, here and by email. The earlier one no longer works. Nor do the seat’s codes for single dates, and transfers that nobody has accepted yet.
season-new-card = New card
season-card-is-replaced = The seat has a new card. The earlier one no longer works.
season-open-date-to-pass-on = If you cannot come, open the date to pass its ticket on. Your card stays valid for all other dates.
season-ticket-has-own-code = Use this date’s own code
season-card-opens-this-too = Your season ticket’s card also opens this seat. If you pass this ticket on, the card stays valid for all other dates.
email-season-use-these-cards = Here are your cards. Use these, because a new card replaces the earlier one of its seat.
email-season-renew = Renew your seats
email-season-other-dates-stay = Your season ticket stays valid for its other dates.
email-season-card-stays-valid = Your season ticket stays valid for this date.

## My tickets

count-tickets =
    { $count ->
        [one] { $count } ticket
       *[other] { $count } tickets
    }
count-add-ons =
    { $count ->
        [one] { $count } add-on
       *[other] { $count } add-ons
    }
wallet-your-tickets-for-name =
    { $count ->
        [one] Your ticket for { $name }
       *[other] Your tickets for { $name }
    }
wallet-ticket-number-of-total = Ticket { $number } of { $total }
previous-ticket = Previous ticket
wallet-number-of-total = { $number } of { $total }
next-ticket = Next ticket
wallet-qr-code-ticket = QR code of the ticket
wallet-seller-sends-ticket-no = The seller sends you this ticket, so it has no code here.
wallet-seller-is-gone = The seller’s account is closed, so do not count on this ticket.
wallet-see-whether-they-have = See whether they have.
wallet-used-on-time = Used on { $time }
wallet-pdf-of-all = PDF of all
pdf = PDF
wallet-add-to-calendar = Add to calendar
order-number-2 = order { $number }
refunds = Refunds
wallet-the-code-as-text = The code as text
wallet-save-as-signed-file = Save as a signed file
wallet-saved-on-device-opens = Saved on this device: it opens without a network. An iPhone may delete this copy after a week without a visit, so open it again on the day, or keep the PDF.
wallet-offline-or-shop-does = You are offline, or the shop does not respond. This is the copy saved on this device.
wallet-all-my-tickets = All my tickets
wallet-organiser-needs-answer = The organiser needs an answer about this ticket.
wallet-no-ticket-here = No ticket here
wallet-tickets-no-longer-valid = Tickets for { $name } are no longer valid. The money goes back to whoever paid for them.
wallet-hold-no-ticket-at = You hold no ticket at this address. It may have been passed on, resold, refunded or withdrawn by the organiser, or it belongs to another account.
wallet-offline-or-shop-does-not = You are offline, or the shop does not respond. Tickets that are saved on this device still open.
wallet-tickets-and-orders = Tickets and orders
orders = Orders
wallet-tickets-were-ordered-address = Tickets were ordered with your address as a guest.
wallet-add-them-my-account = Add them to my account
wallet-cancelled-tickets-no-longer = { $name } is cancelled, and its tickets are no longer valid.
wallet-see-your-order = See your order
wallet-no-tickets-yet = No tickets yet
wallet-tickets-buy-or-appear = Tickets that you buy or receive appear here.
wallet-ordered-as-a-guest = Ordered as a guest?
upcoming = Upcoming
past = Past
wallet-more-than-page-can = You have more than this page can list. It has your newest 1,000 tickets or orders; older tickets open from <link>their orders</link>.
used = used

## Transfers and resales

transfer-only-person-who-paid = Only the person who paid for a ticket can resell it.
transfer-cannot-be-passed-on = This ticket cannot be passed on.
transfer-last-day-is-over = This ticket’s last day is over, so it can no longer be resold.
transfer-resale-has-ended = This ticket can no longer be resold.
transfer-send-no-email-sent = We send no email, because you have sent too many invitations today. Share the link yourself.
resell = Resell
your-ticket = Your ticket
transfer-your-ticket-is-listed = Your ticket is listed
transfer-the-listing-is-withdrawn = The listing is withdrawn
transfer-resell-your-ticket = Resell your ticket
transfer-buyer-at-moment-if = A buyer has it at the moment. If they do not complete the purchase, the listing ends and your code works again.
transfer-buyer-at-moment = A buyer has it at the moment.
transfer-when-sells-refunded-card = When it sells, { $price } is refunded the way that you paid, and we email you. Your code does not work while the ticket is listed.
transfer-if-nobody-buys-by = If nobody buys it by { $time }, your code works again.
transfer-withdraw-the-listing = Withdraw the listing
transfer-your-code-works-again = Your code works again.
transfer-money-comes-back-as = The money comes back as a refund the way that you paid, once a buyer has paid. So you can ask for at most { $price }. There is no fee.
transfer-code-does-not-work = Your code does not work while the ticket is listed. You can withdraw it until it sells.
transfer-price-in-currency = Price in { $currency }
transfer-list-for-resale = List for resale
transfer-do-not-hold-ticket = You do not hold this ticket
transfer-if-listed-sold-refund = If you listed it and it has sold, your refund is shown with your order.
transfer-offered-ticket-friend-code = You have offered this ticket to a friend. Your code works until they accept.
transfer-show-the-link = Show the link
transfer-take-it-back = Take it back
transfer-listed-resale-at-no = Listed for resale at { $price }. It has no code until you withdraw it.
transfer-send-to-a-friend = Send to a friend
transfer = Transfer
transfer-link-on-way = The link is on its way
transfer-your-link-is-ready = Your link is ready
transfer-sending-if-does-not = We are sending it to { $email }. If it does not arrive, share it yourself.
transfer-first-person-who-opens =
    { $count ->
        [one] The first person who opens it and accepts gets the ticket, so share it only with your friend. It works until { $time }.
       *[other] The first person who opens it and accepts gets the { $count } tickets, so share it only with your friend. It works until { $time }.
    }
transfer-copy-the-link = Copy the link
link = Link
transfer-your-friend-has-accepted = Your friend has accepted
transfer-they-now-hold-tickets =
    { $count ->
        [one] They now hold the ticket with a new code. Yours no longer works.
       *[other] They now hold the { $count } tickets with a new code. Yours no longer works.
    }
transfer-the-transfer-is-cancelled = The transfer is cancelled
transfer-link-no-longer-works = Its link no longer works, and nobody has accepted it.
transfer-the-link-has-expired = The link has expired
transfer-nobody-accepted-in-time = Nobody accepted it in time, so your code is unchanged.
transfer-back-to-my-tickets = Back to my tickets
transfer-tickets-for-you = Tickets for you
transfer-count-tickets-for-you =
    { $count ->
        [one] A ticket for you
       *[other] { $count } tickets for you
    }
transfer-counted-for-you = { $counted } for you
transfer-costs-nothing-get-code = It costs nothing. You get a code of your own, and the sender’s stops working. Accept by { $time }.
transfer-you-accept-as-email = You accept as { $email }.
your-email = Your email
transfer-send-code-link-back = We send you the code, and a link back to it. You need no account.
transfer-accept-the-count-tickets =
    { $count ->
        [one] Accept the ticket
       *[other] Accept the { $count } tickets
    }
transfer-accept-counted = Accept { $counted }
transfer-account-sign-in-first = Have an account? <link>Sign in first</link>.
transfer-link-been-used = This link has been used
transfer-somebody-already-accepted-tickets =
    { $count ->
        [one] Somebody has already accepted the ticket. If that was you, open the link in the email that we sent you then, or <link>sign in</link>.
       *[other] Somebody has already accepted the { $count } tickets. If that was you, open the link in the email that we sent you then, or <link>sign in</link>.
    }
transfer-this-link-was-cancelled = This link was cancelled
transfer-sender-took-tickets-back =
    { $count ->
        [one] The sender took the ticket back, or can no longer pass them on. Ask them about it.
       *[other] The sender took the { $count } tickets back, or can no longer pass them on. Ask them about it.
    }
transfer-this-link-has-expired = This link has expired
transfer-worked-until-ask-sender = It worked until { $time }. Ask the sender for a new one.
transfer-this-link-is-incomplete = This link is incomplete
transfer-messengers-sometimes-cut-long = Messengers sometimes cut a long link in two. Copy all of it, or ask the sender to share it again.
which-tickets = Which tickets?
transfer-when-friend-accepts-they = When your friend accepts, they get a new code and yours stops working. Until then you can take it back. They need no account.
transfer-your-friend-s-email = Your friend’s email
transfer-send-by-email = Send by email
transfer-get-link-share = Get a link to share

## Accounts and guests

account-use-to-characters = Use 8 to 128 characters.
account-there-account-address-already = There is an account with this address already.
account-open-link-in-email = Open a new link from “Find my tickets” first. It proves the address.
account-needs-fresh-link = <link>Find my tickets</link> emails you that link. Use it within an hour.
account-then-in-line = Then you are in line.
account-then-continue-checkout = Then you continue to the checkout.
account-new-password-set-sign = Your new password is set. Sign in with it.
account-orders-in-account-now = Your orders are in your account now. Sign in to see them.
account-your-account-is-erased = Your account is erased.
account-your-address-is-erased = Your address is erased.
account-signed-out-on-every = You are signed out on every device.
account-see-tickets-orders-sales = See your tickets, orders and sales
account-put-tickets-on-sale = Put tickets on sale and change them
account-order-tickets-pay-them = Order tickets and pay for them
account-organiser-chosen-last = For the organiser that you have chosen last
account-organiser-whose-staff-left = For an organiser whose staff you have left
for-name = For { $name }
account-address-changed-sent-link = Your address is changed. We have sent a link to confirm it.
account-address-saved = Your address is saved.
account-address-changed-no-link = Your address is changed, but we could not send the link that confirms it. Ask for it below, a little later.
account-password-changed-other-devices = Your password is changed. Other devices are signed out.
account-link-on-way-address = A link is on its way to your address.
account-device-signed-out = That device is signed out.
account-api-key-revoked-programs = The API key is revoked. Programs that use it are refused from now on.
account-enter-your-current-password = Enter your current password
account = Account
since-day = Since { $day }
address-confirmed = Address confirmed
account-address-not-confirmed = Address not confirmed
account-api-key-ready = The API key { $name } is ready.
account-token-shown-only-once = Its token is shown only this once:
copy = Copy
account-program-sends-in-header = The program sends it in the header { $code }.
account-send-me-link-confirm = Send me a link to confirm it
account-confirm-to-get-orders = Did you order as a guest with { $email }? Those orders come into this account once you have confirmed the address.
account-confirm-to-buy = This sale needs a confirmed address, and { $email } is not confirmed yet.
account-change-the-address = Change the address
new-email = New email
current-password = Current password
account-change-the-password = Change the password
new-password = New password
account-characters-other-devices-signed = 8 to 128 characters. Other devices are signed out.
emails = Emails
account-choose-emails-about-sales = Choose the emails about your sales
account-where-signed-in = Where you are signed in
unknown-device = Unknown device
account-since-day-last-seen = Since { $day }, last seen { $time }
this-device = This device
sign-out = Sign out
account-sign-out-everywhere = Sign out everywhere
api-keys = API keys
account-key-program-sells-or = With a key, a program sells or buys for you. It can never change your account or its keys.
created-day = Created { $day }
account-key-pinned = It is pinned to version 0.3 of the API, which no longer exists, so its requests are rejected. Update its program, and then unpin it.
account-key-unpin = Unpin
account-key-unpinned = The API key is unpinned.
revoke-name = Revoke { $name }
revoke = Revoke
account-create-an-api-key = Create an API key
name = Name
account-name-program-recognise-key = The name of the program, so that you recognise the key. To change its name or its rights later, create another key.
account-key-sells-only = The key sells only for { $name }.
account-key-sells-only-sells-only = The key sells only for you.
account-another-organiser-choose-them = For another organiser, choose them under <link>Back office</link> first.
account-the-program-may = The program may
account-create-the-key = Create the key
account-erase-the-account = Erase the account
account-erase-my-account = Erase my account
account-address-password-deleted-good = Your address and password are deleted for good. Orders stay, without your name. Tickets that you bought stay valid: save them first. This cannot be undone.
account-seller-unsold-tickets-can = You are a seller. Your unsold tickets can no longer be bought. If you organise a coming event with sold tickets, cancel it first or wait until it is over. Other tickets that you have sold stay valid, but you can no longer admit their holders, correct them or see <link>your sales</link>.
account-confirm-your-address = Confirm your address
account-thank-address-confirmed = Thank you. Your address is confirmed.
account-see-what-on-sale = See what is on sale
account-tickets-were-ordered-address = Tickets were ordered with this address as a guest, and the account receives them. So sign in to it first, and then confirm. If you did not create the account, close this page.
account-another-account-signed-in = Another account is signed in here. <link>Sign out</link>, and open the link again.
sign-in = Sign in
account-link-no-longer-valid = This link is no longer valid. You can send yourself another one.
account-to-your-account = To your account
account-confirm-only-if-created = Confirm only if you created the account yourself. It receives the tickets that are ordered with this address.
account-yes-address-mine = Yes, this address is mine
account-find-my-tickets = Find my tickets
account-if-there-tickets-email = If there are tickets for { $email }, an email with a link to them is on its way. We send at most five a day.
account-if-none-comes-look = If none comes, look in your spam folder, or <link>try another address</link>.
account-if-mistyped-address-when = If you mistyped the address when you paid, ask at { $contact }.
account-email-link-all-ordered = We email you a link to all that you ordered as a guest. You need no password.
email = Email
account-address-gave-when-ordered = The address that you gave when you ordered.
account-send-the-link = Send the link
account-forgot-your-password = Forgot your password?
account-if-there-account-link = If there is an account for { $email }, a link to set a new password is on its way. It works for an hour.
account-if-ordered-as-guest = If you ordered as a guest, you get a link to your tickets instead.
account-back-to-signing-in = Back to signing in
account-mail-link-set-new = We mail you a link to set a new one.
account-keep-orders-in-account = Keep your orders in an account
password = Password
account-characters-long-sentence-best = 8 to 128 characters. A long sentence is best.
account-create-the-account = Create the account
account-do-account-address = Do you have an account with this address?
account-add-orders = Add the orders to it
account-erase-your-address = Erase your address
account-erase-your-address-your-address = Erase your address?
account-orders-stay-in-books = Your orders stay in our books without it, and the codes that you have saved stay valid. You can no longer open the orders, and we cannot tell you if an event moves or is cancelled. This cannot be undone.
account-erase-my-address = Erase my address
your-tickets = Your tickets
account-if-account-address-tickets = If you have an account with that address, the tickets may be in it by now: see <link>My tickets</link>.
account-get-a-new-link = Get a new link
account-ordered-them-as-guest = You ordered them as a guest. Opening them signs { $email } out in this browser.
account-if-ordered-address-confirmed = If you ordered with that address and have confirmed it, add them to your account under <link>My tickets</link> instead.
account-open-my-tickets = Open my tickets
account-set-a-new-password = Set a new password
account-link-no-longer-valid-links = This link is no longer valid. Links work once, and for an hour.
account-send-me-another-one = Send me another one
account-characters-signed-out-everywhere = 8 to 128 characters. You are signed out everywhere.
account-set-the-password = Set the password
account-then-continue-where-were = Then you continue where you were.
account-what-ordered-as-guest = What you ordered as a guest follows you only into an account that has confirmed the same address.
account-pay-held-tickets-first = Pay for held tickets first. The link in the email about an order opens it again.
account-ordered-as-guest-then = Ordered as a guest? Then you have no password, and we email you a link.
account-if-just-paid = If you have just paid, your tickets come by email. Please do not pay again.
account-you-have-an-account = You have an account?
new-here = New here?
account-type-email-address-above = Type your email address above, and choose a password. That is enough.
sign-out-sign-out = Sign out?
unsubscribe = Unsubscribe
account-stop-emails-about-price = Stop the emails about the price of this ticket? Emails about your orders are not affected.
account-no-longer-watch-ticket = You no longer watch this ticket, and get no more emails about its price.

## The door

door-undone-ticket-can-scanned = Undone. The ticket can be scanned again.
already-in = Already in
door-a-ticket-counts-once = A ticket counts once.
door-counts-once-a-day = This ticket counts once a day.
door-money-ticket-went-back = The money for this ticket went back.
transferred = Transferred
door-code-replaced-by-transfer = This code was replaced, by a transfer, a new card or a corrected email address. The holder has a newer one.
door-listed-for-resale = Listed for resale
door-code-valid-again-if = The code is valid again if its holder withdraws the listing.
exchanged = Exchanged
door-buyer-got-another-ticket = The buyer has got another ticket for it.
resold = Resold
door-buyer-valid-code = Its buyer has the valid code.
event-cancelled = Event cancelled
door-no-ticket-event-valid = No ticket of this event is valid.
door-for-another-event = For another event
door-not-used-up = It was not used up.
door-not-one-tickets = Not one of your tickets
door-another-seller-sold-not = Another seller sold it. It was not used up.
door-for-another-gate = For another gate
door-gate-does-not-admit = It was not used up. This gate does not admit its category.
door-stays-valid-on-its-days = It was not used up. If you admit its holder today, it stays valid on its own days.
door-its-last-day-is-over = Its last day is over.
door-for-another-time = For another time
door-for-another-day = For another day
door-not-used-up-if = It was not used up. If you admit its holder today, it is void on its own day.
door-this-scan-was-undone = This scan was undone
door-scan-the-ticket-again = Scan the ticket again.
door-not-a-ticket = Not a ticket
door-no-ticket-ours-make = This is no ticket of ours. Make sure that the text is complete.
door-not-a-valid-ticket = Not a valid ticket
door-code-changed-or-made = The code was changed, or made elsewhere.
door-cannot-be-checked = Cannot be checked
door-key-unknown-ask-guest = Its key is unknown. Ask the guest to open the ticket again, or look them up by name.
door-no-paid-order-belongs = No paid order belongs to it.
not-valid = Not valid
erased-account = Erased account
double-entry = Double entry
door-let-in-offline-at = Let in offline at { $entry }; also in at { $other }
door-let-in-offline-at-entry = Let in offline at { $entry }
come-in = Come in
door-already-in-at-entry = Already in at { $entry }
door-for-another-day-day = For another day: { $day }
door-not-used-up-used-up = This is for { $name }, { $day }, { $clock }. It was not used up.
door-bought-money-given-back = It was bought, and the money was given back since.
door-changed-or-made-elsewhere = It was changed, or made elsewhere.
door-key-unknown-holder-can = Its key is unknown. Its holder can open the ticket again for a new code.
door-it-was-already-used = It was already used.
door-the-event-is-cancelled = The event is cancelled.
door-given-somebody-else-who = It was given to somebody else, who has a new code.
door-listed-resale-holder-can = It is listed for resale. Its holder can withdraw the listing.
door-exchanged-buyer-another-ticket = It was exchanged, and the buyer has another ticket.
door-resold-buyer-new-code = It was resold, and its buyer has a new code.
door-admitted-of-expected-in = { $admitted } of { $expected } in
door-admitted-on-any-day = { $admitted } of { $expected } in, on any day
door-event-cancelled-no-ticket = This event is cancelled. No ticket is valid.
door-the-camera-s-picture = The camera’s picture
door-camera-cannot-used-allow = The camera cannot be used. Allow it in the settings of your browser, or type the text of the code.
door-start-the-camera = Start the camera
door-type-or-paste-code = Type or paste a code
check = Check
door-name-email-or-order = Name, email or order number
find = Find
door-there-may-more-type = There may be more. Type more of the name, or the whole address.
door-nobody-found-not-every = Nobody found. Not every order has a name: try the whole email address.
last-scan = Last scan:
next = Next
door-this-link-was-revoked = This link was revoked
door-this-link-was-replaced = This link was replaced
door-link-was-replaced = Scanned with a replaced link
door-admits-nobody-any-more = It admits nobody any more. Ask the organiser for a new one.
door-count-conflicts-offline-scans =
    { $count ->
        [one] { $count } conflict of offline scans
       *[other] { $count } conflicts of offline scans
    }
order-number-label = Order { $number }
door-in-at-entry = In at { $entry }
door-came-on-entries = Came on { $entries }
door-add-ons-list = Add-ons: { $list }
door-add-on-used = used
undo = Undo
let-in = Let in
door-admit-now-anyway = Admit now anyway
door-admit-today-anyway = Admit today anyway
door-scan-code-ticket-or = Scan the code of a ticket, or paste its text. Anybody may ask.
door-another-seller-sold-admits = Another seller sold it, so it admits nobody at your gate. It was not used up.
door-not-event-at-door = It is not for the event at your door. It was not used up.
door-name-your-event-first = Name your event first
door-this-ticket-is-valid = This ticket is valid
door-let-them-in = Let them in.
door-ticket-used-now = The ticket is used now.
door-not-used-up-if-admit = It was not used up. If you admit its holder today, it is no longer valid on its own day.
door-several-events-today-ticket = You have several events today. The ticket was not used up.
door-my-event-let-them = This is my event: let them in
door-sell-ticket-counts-once = You sell this ticket. Press the button when its holder comes in.
door-let-them-in-them-in = Let them in
door-checking-does-not-use = Checking does not use a ticket up. It is used when its seller lets the holder in.
door-already-used-at-time = Already used, at { $time }
door-holder-came-in-on = Its holder came in on { $time }.
door-ticket-not-valid = This ticket is not valid
door-event-at-door = The event at your door
door-tickets-other-events-then = Tickets of your other events are then rejected. For staff, make a link for each gate on the event’s page.
not-named = Not named
the-ticket = The ticket
door-text-qr-code-or = The text of its QR code or file. A scanner that ends with Enter sends it.
your-gate = Your gate
door-tickets-sell-such-as = For tickets that you sell, such as “Gate B”. Each valid one counts as used at once, and a second check says when and where.
door-use-the-camera = Use the camera
venue = Venue
door-ask-organiser-new-one = Ask the organiser for a new one.
door-count-scans-not-uploaded =
    { $count ->
        [one] { $count } scan not uploaded yet.
       *[other] { $count } scans not uploaded yet.
    }
door-no-network-checking-against =
    { $count ->
        [one] No network. Checking against the list of { $count } ticket from { $clock }.
       *[other] No network. Checking against the list of { $count } tickets from { $clock }.
    }
door-no-network-no-list = No network, and no list.
door-page-needs-network-working = This page needs a network: working offline needs HTTPS.
door-page-needs-network-browser = This page needs a network: this browser cannot check codes offline. Update it, or use another phone.
door-works-offline-too-list =
    { $count ->
        [one] Works offline too, with the list of { $count } ticket from { $clock }.
       *[other] Works offline too, with the list of { $count } tickets from { $clock }.
    }
door-loading-the-list = Loading the list…
not-undone = Not undone
door-another-event-no-longer = It is for another event or gate, is no longer valid, or is newer than the list. Only a scan with a network can tell.
door-not-on-the-list = Not on the list
not-checked = Not checked
no-response = No response
door-scan-ticket-again-will = Scan the ticket again: it will not count twice.
checking = Checking…
door-browser-cannot-check-offline = This browser cannot check offline
undone = Undone
door-ticket-can-scanned-again = The ticket can be scanned again.
door-there-more-type-more = There are more. Type more of the name.
door-nobody-found-without-network = Nobody found. Without a network, only names and order numbers can be looked up.

## Printed tickets

pdf-ticket-number-of-count = Ticket { $number } of { $count }
tickets = Tickets
tickets-show = Tickets: { $show }
section = Section
row = Row
seat = Seat
pdf-admits-once-day-do = It admits once a day, so do not share it.
pdf-admits-once-do-not = It admits once, so do not share it.
pdf-show-code-at-door = Show this code at the door, on paper or on a screen.
pdf-marks-character-shop-fonts = { $mark } marks a character that the shop's fonts lack. The ticket is valid.

## Receipts

resale = Resale
refund = Refund
refund-delayed = Refund, delayed
receipt-refund-on-its-way = Refund, on its way
receipt-the-organiser-of-name = The organiser of { $name }
receipt-an-independent-seller = An independent seller
tax-rate = Tax rate
net = Net
tax = Tax
gross = Gross
total = Total
receipt-tax-rate-rate = Tax rate { $rate }
credit-note = Credit note
receipt = Receipt
receipt-seller-erased-their-account = The seller has erased their account.
card = Card
tax-number = Tax number
customer = Customer
receipt-corrected-on = Corrected on { $date }. The customer is:
receipt-correct = Correct the receipt
receipt-correction-adds = Is the customer wrong? Change the <link>answers</link> or the name on the invoice first. A correction adds them to the receipt with today’s date, in place of an earlier correction. Its number and amounts stay, and nobody is emailed.
receipt-shows-present-customer = The receipt shows the present customer.
date = Date
method = Method
corrects-receipt = Corrects receipt
receipt-cancels-credit-note = Cancels credit note
receipt-all-prices-include-tax = All prices include tax.
receipt-no-tax-is-charged = No tax is charged.
receipt-buyer-bank-taken-amount = The buyer's bank has taken this amount back.
receipt-payment-never-collected-sale = The payment was never collected, so the sale is cancelled.
receipt-ticket-resold-amount-refunded = The ticket was resold, and this amount is refunded.
receipt-refund-amount-did-not = A refund of this amount did not take place. This cancels its credit note.
receipt-this-amount-is-refunded = This amount is refunded.
receipts = Receipts
amount = Amount
receipt-marks-character-shop-fonts = { $mark } marks a character that the shop's fonts lack.
receipt-title-page-page = { $title }, page { $page }
pdf-title = PDF: { $title }
receipt-net-net-tax-tax = Net { $net }, tax { $tax }
receipt-order-number = Receipt, order { $number }
receipt-back-to-the-order = Back to the order
sold-by = Sold by
through = Through
buyer = Buyer
receipt-method-all-in = { $method }, all in
receipt-paid-by-card-all = Paid online, all in
receipt-refunded-so-far = Refunded so far
receipt-paid-after-refunds = Paid after refunds
print = Print
receipt-receipts-order-number = Receipts, order { $number }
receipt-receipts-for-order-number = Receipts for order { $number }
no-receipts = No receipts
receipt-tax-issued-paid = A receipt with tax is issued for a paid order, if its seller has given their details.
receipt-tax-of-title = Tax of { $title }
receipt-save-as-pdf-title = Save as PDF: { $title }
receipt-save-as-pdf = Save as PDF

## Emails

email-ordered-tickets-address = You receive this because you ordered tickets with this address.
order-number-order-number = Order number
email-link-below-opens-tickets = The link below opens your tickets without a password. Keep this email, and do not pass it on.
ticket = Ticket
email-pdf-print-calendar-file = A PDF to print and a calendar file are attached.
email-pdf-print-attached = A PDF to print is attached.
your-order = your order
email-event-and-count-more = { $event }, and { $count } more
seller = Seller
note = Note
email-net-at-rate = Net at { $rate } %
email-tax-at-rate = Tax at { $rate } %
email-somebody-probably-asked-if = You receive this because somebody, probably you, asked for it. If it was not you, nothing has changed: you can ignore this email.
email-choose-a-new-password = Choose a new password
email-link-can-choose-new = With this link you can choose a new password. It works once, and for { $duration }.
email-is-this-your-address = Is this your address?
email-link-confirm-address-works = With this link you confirm that this is your address. It works once, and for { $duration }.
email-confirm-the-address = Confirm the address
email-account-address = You receive this because your account has this address.
email-new-api-key-account = A new API key for your account
email-api-key-created-account = An API key was created for your account. A program that has it can act in your name.
email-if-did-not-create = If you did not create it, revoke it and change your password.
email-show-your-keys = Show your keys
email-refund-does-not-affect = This refund does not affect your tickets.
email-tickets-no-longer-valid = These tickets are no longer valid.
email-bought-tickets-at-box = You bought these tickets at the box office, so the organiser repays your { $amount }.
email-got-tickets-on-invoice = You got these tickets on invoice. The organiser repays { $amount } if it was paid.
email-your-refund-event = Your refund: { $event }
email-please-contact-them-name = Please contact them, and name your order number.
email-show-the-order = Show the order
refunded-event = Refunded: { $event }
email-box-office-recorded-repaid = The box office has recorded that it has repaid you { $amount }.
email-invoice-cancelled-event = Invoice cancelled: { $event }
email-organiser-cancelled-unpaid-invoice = The organiser has cancelled your unpaid invoice, so you do not have to pay { $amount }.
changed-event = Changed: { $event }
email-seller-changed-tickets = The seller or the shop has changed the event, the date, the place or the seats of your tickets.
email-changed-ask-for-refund = If that does not suit you, ask for your money back on the page of your order.
email-changed-ask-for-refund-sent = If your ticket does not fit, ask for a refund on the page of your order. The seller or the shop decides.
email-tickets-are-now = This is how they are now.
email-show-your-tickets = Show your tickets
email-refund-cancelled-show-been = The refund for this cancelled show has been made.
email-payment-never-collected-order = Your payment was never collected, so this order is cancelled and its tickets are not valid.
email-credit-note-event = Credit note: { $event }
email-credit-note-attached = Your credit note is attached.
email-your-new-tickets-event = Your new tickets: { $event }
email-box-office-exchanged-tickets = The box office has exchanged tickets of your order. The codes of the old ones no longer work.
email-no-longer-valid = No longer valid: { $event } · { $ticket }
email-tickets-order-now-nothing = These are the tickets that your order has now. Nothing was charged or refunded.
confirm-now = Confirm now
pay-now = Pay now
email-joined-waiting-list-event = You receive this because you joined the waiting list for this event.
email-turn-event = It is your turn: { $event }
email-tickets-become-free-held = Tickets have become free, and are held for you for { $duration }.
email-after-they-go-next = After that they go to the next on the waiting list.
email-held-for-duration-event = Held for { $duration }: { $event }
email-free-tickets-held-another = These free tickets are held for you for another { $duration }.
email-if-do-not-confirm = If you do not confirm your order in this time, others can have them.
email-tickets-held-another-their = These tickets are held for you for another { $duration }, and their price is fixed.
email-if-do-not-pay = If you do not pay in this time, they go back on sale.
email-address-given-tickets = You receive this because this address was given for these tickets.
email-tickets-moved-another-address = Tickets have moved to another address
email-buyer-or-organiser-corrected = The buyer or the organiser has corrected the address for tickets that we had sent to you. The codes in that email no longer work.
email-if-did-not-buy = If you did not buy them, there is nothing to do. If they are yours and you did not ask for this, contact the organiser.
email-other-orders-not-changed = Your other orders have not changed.
event = Event
email-tickets-event = You receive this because you have tickets for this event.
cancelled-event = Cancelled: { $event }
email-event-cancelled-waiting-list = This event is cancelled, so its waiting list has ended. You have paid nothing for your place on it.
further-tickets = Further tickets
email-show-the-event = Show the event
email-event-cancelled-tickets-no = This event is cancelled, and its tickets are no longer valid.
email-refunding-card-paid-do = We are refunding { $amount } the way that you paid. You do not have to do anything. Your bank may take a few days to show it.
email-money-goes-back-person = The money goes back to the person who paid for your tickets.
moved = Moved
email-event-now-takes-place = This event now takes place on { $time }, at { $place }. All tickets stay valid.
email-event-now-begins-days = This event now begins on { $time }, at { $place }. All tickets stay valid. Your day tickets are for { $days }.
email-it-was-name = It was “{ $name }”.
email-on-at = It was on { $start }, at { $place }.
email-it-was-on-start = It was on { $start }.
email-it-was-at-place = It was at { $place }.
email-if-cannot-come-ask = If you cannot come, ask for a refund on the page of your order before { $time }. It is granted at once for the unused tickets that you paid for and still hold.
email-from-the-organiser = From the organiser
reminder = Reminder
email-event-starts-on-show = This event starts on { $time }. Show your code at the door.
email-event-starts-days = This event starts on { $time }. Your day tickets are for { $days }. Show your code at the door.
email-open-tickets-once-before = Open your tickets once before you leave, or save the PDF: your phone then shows them without a network.
email-if-bank-still-shows = If your bank still shows an amount, it will be released or come back within a few days.
email-had-outage-checking-payments = We have had an outage, and are checking the payments from that time. If you have paid for this order, you will get either your tickets, with another email, or your money back.
email-thank-order = Thank you for your order.
email-organiser-needs-answers = The organiser needs some answers from you. Open your tickets, and choose “Names and answers”.
email-thank-payment = Thank you for your payment.
email-your-tickets-event = Your tickets: { $event }
email-no-longer-held-event = No longer held: { $event }
email-time-confirm-run-out = Your time to confirm has run out, so others can have these tickets.
email-time-pay-run-out = Your time to pay has run out, so these tickets are on sale again. You have paid nothing.
email-time-pay-run-out-tickets = Your time to pay has run out, so these tickets are no longer held.
email-no-longer-available-event = No longer available: { $event }
email-tickets-order-no-longer = Tickets of this order are no longer for sale, so the order is cancelled.
email-you-have-paid-nothing = You have paid nothing.
email-sent-to-you = Sent to you
email-seller-says-they-sent = The seller says that they have sent you these tickets.
email-if-nothing-arrived-ask = If nothing has arrived, ask for a refund on the order's page. The seller cannot refuse that.
email-not-sent-in-time = Not sent in time
email-seller-not-sent-tickets = The seller has not sent these tickets in time, so you get your money back.
email-seller-sends-tickets-address = The seller sends your tickets for { $event } to this address. You get no code for them.
email-if-they-not-done = If they have not done so by { $deadline }, you get your money back.
email-earlier-refund-had-not = An earlier refund had not reached you.
email-money-ticket-resold = This is the money for the ticket that you have resold.
email-tickets-no-longer-valid-others = These tickets are no longer valid. Your others are not affected.
email-taken-tickets-back-no = We have taken these tickets back. No money is left to refund for them.
email-bank-did-not-take = Your bank did not take the refund, so we have paid you { $amount } in another way.
email-given-back-bank-may = We have given back { $amount }. Your bank may take a few days to show it.
email-partly-refunded-event = Partly refunded: { $event }
email-given-back-bank-may-take = We have given back { $sum } of { $total }. Your bank may take a few days to show it.
email-your-tickets-stay-valid = Your tickets stay valid.
email-order-shows-which-tickets = Your order shows which tickets are refunded.
email-refund-delayed-event = Your refund is delayed: { $event }
email-you-get-a-refund = You get a refund of { $amount }.
email-tried-give-money-back = We tried to give your money back, and it did not arrive.
email-late-refund-contact = Please contact us, unless we have already settled this with you.
email-know-about-will-try = We know about it and will try again. You do not have to do anything.
email-money-back-from-bank = Money back from your bank: { $event }
email-disputed-payment-bank-given = You disputed this payment, and your bank has given you the money back.
email-asked-money-back-cannot = You have asked for your money back. We cannot refund this order.
email-asked-money-back-cannot-refund = You have asked for your money back. We cannot refund these tickets.
email-no-refund-event = No refund: { $event }
the-reason = The reason:
email-somebody-asked-us-send = You receive this because somebody asked us to send the tickets of this address, or gave it for their tickets. If it was not you, you can ignore this email.
email-your-tickets-and-orders = Your tickets and orders
email-link-leads-orders-address = The link leads to the orders of this address.
email-show-your-orders = Show your orders
email-here-tickets-again-use = Here are your tickets again. Use these codes, because a corrected address can replace earlier ones.
email-link-also-leads-other = It also leads to the other tickets that were ordered with this address as a guest. For an hour, it lets you keep them in an account, or erase your address.
email-somebody-entered-address-if = You receive this because somebody entered this address. If you do not know them, ignore it.
email-accepted-tickets-address = You receive this because you accepted tickets with this address.
email-offered-tickets-somebody = You receive this because you offered tickets to somebody.
email-listed-ticket-resale = You receive this because you listed a ticket for resale.
email-address-address-not-confirmed = { $address } (address not confirmed)
somebody = Somebody
email-tickets-for-you-event = Tickets for you: { $event }
email-offers-tickets-costs-nothing =
    { $count ->
        [one] { $sender } offers you a ticket. It costs nothing, and you need no account.
       *[other] { $sender } offers you { $count } tickets. It costs nothing, and you need no account.
    }
email-link-works-once-whoever = The link works once, for { $duration }. Whoever opens it first can accept, so do not pass it on.
email-see-the-offer = See the offer
email-accepted-tickets-show-code =
    { $count ->
        [one] You have accepted a ticket. Show the code at the door.
       *[other] You have accepted { $count } tickets. Show the code at the door.
    }
email-transfer-accepted-event = Transfer accepted: { $event }
email-link-used-accept-tickets =
    { $count ->
        [one] Your link was used to accept a ticket.
       *[other] Your link was used to accept { $count } tickets.
    }
email-new-holder-code-their = The new holder has a code of their own. Yours no longer works, in an email or on paper.
email-show-your-other-tickets = Show your other tickets
email-nobody-accepted-transfer-event = Nobody accepted your transfer: { $event }
email-link-expired-still-hold =
    { $count ->
        [one] The link has expired. You still hold a ticket, and your code is unchanged.
       *[other] The link has expired. You still hold { $count } tickets, and your code is unchanged.
    }
email-ticket-no-longer-valid = Your ticket is no longer valid: { $event }
email-person-who-bought-ticket = The person who bought this ticket has got the money back, or their payment failed.
email-code-no-longer-works = Its code no longer works. Ask whoever sent it to you.
email-listed-for-resale-event = Listed for resale: { $event }
email-when-sells-refunded-card = When it sells, { $price } is refunded the way that you paid.
email-code-does-not-work = Your code does not work while the ticket is listed. To use it yourself, withdraw the listing.
email-show-the-listing = Show the listing
email-ticket-sold-event = Your ticket has sold: { $event }
email-refunding-card-paid = We are refunding { $refund } the way that you paid.
email-payment-came-too-late = This payment could no longer complete the order, so it has bought no tickets. If you have also paid in another way, those tickets stay valid.
email-payment-may-still-arrive = Your payment is still open. If it goes through, you get either the tickets or all your money back.
email-buyer-code-their-own = The buyer has a code of their own. Yours no longer works, in an email or on paper.
email-buyer-payment-failed-listing = The buyer's payment failed, so the listing has ended.
email-nobody-bought-in-time = Nobody bought it in time, so the listing has ended.
email-ticket-used-at-door = The ticket was used at the door, so the listing has ended.
email-organiser-no-longer-allows = The organiser no longer allows resale, so the listing has ended.
email-listing-ended-payment-cannot = The listing has ended, because your payment cannot be refunded for a resale at the moment.
email-ticket-not-resold = Your ticket was not resold: { $event }
email-nothing-is-refunded = Nothing is refunded.
email-ticket-still-yours-code = The ticket is still yours, and your code works again.
email-show-your-ticket = Show your ticket
email-joined-waiting-list-list-event = You receive this because you have joined the waiting list of this event.
email-tickets-for-resale-event = Tickets for resale: { $event }
email-other-buyers-reselling-tickets = Other buyers are reselling tickets for this event. They are not held for you: the first to order gets them.
email-keep-place-on-waiting = You keep your place on the waiting list. We do not write about further resales.
email-now-price-event = Now { $price }: { $event }
email-watch-ticket-can-stop = You receive this because you watch this ticket. You can stop that on its page.
email-price-ticket-watch-changed = The price of a ticket that you watch has changed.
email-show-the-ticket = Show the ticket
email-line-closed-event = No longer for sale: { $event }
email-line-closed = The ticket that you were waiting for was taken off sale. Your place in line has ended, and so has any offer to you.
email-line-closed-reason = You receive this because you were in the line for this ticket.
email-in-line-ticket-can = You receive this because you are in the line for this ticket. You can leave the line on its page.
email-ticket-waiting-free-again = The ticket that you are waiting for is free again. It is kept for you for { $duration }.
email-after-offered-next-in = After that it is offered to the next in line.
buy-it = Buy it
email-no-code-ticket-passed = No code: this ticket was passed on, offered for resale or refunded.
email-show-each-code-at = Show each code at the door.
email-no-code-passed-on = (no code: passed on, offered for resale or refunded)
email-show-each-code-pdf = Show each code of the PDF at the door.

## Error pages

failure-page-open-too-long = This page was open for too long, or you signed in or out since. Nothing was done. What you typed is still here: look it over and send it again.
failure-browser-sent-no-cookie = Your browser sent no cookie with this form, so we cannot tell that it comes from you. Nothing was done. Send it again. If that does not help, allow cookies for this site in your browser's settings.
failure-not-possible-at-moment = This is not possible at the moment.
a-moment = a moment
failure-form-out-date = This form is out of date
failure-came-from-another-site = That came from another site
failure-another-site-asked-in = Another site asked for this in your name, so we did not do it. If you sent it from a page of this site, its operator has to name the address that you use with --public-url.
another-address = Another address
failure-belongs-somebody-else = This belongs to somebody else
failure-signed-in-but-another = You are signed in, but with another account than the one this page is for.
failure-this-account-is-banned = This account is banned
failure-can-neither-buy-nor = It can neither buy nor sell.
failure-not-for-this-account = Not for this account
failure-only-approved-accounts-sell = Only approved accounts sell here
failure-if-organise-events-at = If you organise events at this shop, ask its operator to approve your account. Operators approve accounts at /operator/sellers, also their own.
failure-role-does-not-allow = Your role does not allow this.
nothing-here = Nothing here
failure-there-no-such-page = There is no such page. The address may be mistyped, or what it named is gone.
failure-too-many-orders-ran = Too many of your orders ran out
failure-can-hold-tickets-again = You can hold tickets again in { $duration }.
failure-a-little-too-fast = A little too fast
failure-more-requests-came-from = More requests came from here than we take. Try again in { $duration }.
failure-lost-sight-request = We lost sight of your request
failure-may-been-done-or = It may have been done or not. Send it once more: it is never done twice.
failure-many-people-want-tickets = Many people want tickets right now
failure-nothing-done-nothing-charged = Nothing was done and nothing is charged. Tickets that you hold stay yours. Try again in { $duration }.
failure-sales-pause-moment = Sales pause for a moment
failure-servers-agreeing-on-who = Our servers are agreeing on who goes on. Nothing was done and nothing is charged. Tickets that you hold stay yours.
failure-something-of-ours-broke = Something of ours broke
failure-not-fault-nothing-charged = It is not your fault. Nothing was charged by this page.
failure-that-did-not-work = That did not work
failure-form-could-not-read = The form could not be read. Go back and send it again.
failure-page-opens-by-itself = This page opens by itself as soon as it can.
failure-send-it-again = Send it again
back = Back
failure-if-write-us-name = If you write to us, name this request: { $request_id }

## Rejections, by the API's code

refusal-ticket_reserved = Another buyer was a moment faster.
refusal-ticket_reserved_by_you = You hold this ticket already.
refusal-ticket_sold = This ticket has just been sold.
refusal-ticket_withdrawn = The ticket is off sale.
refusal-sale_ended = The sale of this ticket has ended.
refusal-seller_banned = This ticket is not for sale.
refusal-own_ticket = You sell this ticket yourself.
refusal-too_many_locks = You hold as many tickets as you may. Pay for one or give one back first.
refusal-ticket_available = Nobody has this ticket any more: you can buy it.
refusal-line_closed = The line for this ticket has just been closed.
refusal-no_line = Tickets that were listed together have no line.
refusal-show_merged = This event was merged into another one. Its tickets are sold there.
refusal-withdrawn_by_operator = The shop has taken this ticket off sale.
refusal-face_value_required = This shop requires the ticket’s face value.
refusal-above_face_value = This shop allows no price above the face value.
refusal-line_full = The line for this ticket is full.
refusal-too_many_places = You stand in as many lines as you may. Leave one first.
refusal-too_many_watchers = As many people follow this price as may.
refusal-too_many_watches = You follow as many prices as you may. Give one up first.
refusal-ticket_not_editable = A buyer has this ticket, so its price cannot change.
refusal-ticket_not_withdrawn = The ticket is on sale already, or a buyer has it.
refusal-order_expired = The time to pay is over.
refusal-order_cancelled = This order is cancelled.
refusal-order_complete = This order is paid already.
refusal-payment_in_progress = A payment is in progress. Wait for your bank first.
refusal-extensions_used_up = You have had all the extra time that there is.
refusal-attempts_used_up = No further payment can be tried for this order.
refusal-answers_required = Answer the required questions first.
refusal-answers_closed = Transfers have ended, so only the organiser can change an answer.
refusal-nothing_to_correct = This order has no answer for the receipt. Add a question whose answer is printed on the receipt, and answer it first.
refusal-payment_abandoned = That payment was given up. You can pay again.
refusal-payments_off = This shop takes no payments here. Buy your tickets from the organiser.
refusal-idempotency_key_reused = We have carried this form out already, with what you typed first. Look at the result before you send it again.
refusal-incomplete_set = Tickets for a group are sold and exchanged only together. Choose all of them.
refusal-slot_closed = This time is closed. Choose another one.
refusal-season_over = This season has no coming date.
refusal-season_room_active = Not on sale while one of its dates has a waiting room.
refusal-season_total_changed = The total has changed meanwhile. Nothing is held yet: these are the prices now.
refusal-renewals_only = At the moment, only holders can renew their seats.
refusal-renewal_over = The time for renewals is over.
refusal-not_renewable = One of these seats is renewed already, or this order gives no right to it.
refusal-sold_out = There are not enough tickets left.
refusal-all_held = Other buyers hold the last tickets. Those that are not paid for come back: try again soon.
refusal-guest_has_order = You already hold tickets. Pay for them or release them first, or sign in.
refusal-stock_available = Tickets are available again: you can hold them now.
refusal-ticket_required = An add-on is sold only with a ticket for this event. Choose a ticket too. If you already have one, first open the link in its email in this browser, or sign in.
refusal-other_gate = This is an add-on, which admits nobody to the event. Scan it at a gate for its category.
refusal-verified_account_required = This event needs an account with a confirmed email address.
refusal-ticket_changed = Nothing was charged. Check what has changed, and pay only if you still want it.
refusal-version_mismatch = Somebody has changed this at the same moment. Nothing is saved yet: save again.
refusal-version_too_low = This cannot be done yet: an operator has to raise the cluster’s version first.

## Errors, by the API's code and field. English pages show the API's own message instead

error-invalid = This is not valid. Check what you typed.
error-invalid-email = Enter an email address such as name@example.org.
error-invalid-password = Use 8 to 128 characters, and no common password.
error-invalid-newPassword = Use 8 to 128 characters, and no common password.
error-invalid-price = Enter a price such as 20.00.
error-ambiguous = This can be read in two ways. Leave out separators of thousands.
error-required = Fill this in.
error-too_long = This is too long.
error-too_large = This is too large.
error-too_many_decimals = This has too many decimals.
error-raw_card_number = Never enter a card number here.
error-rate_limited = There were too many attempts. Try again later.
error-too_many_requests = You have asked for this too often. Try again later.
error-wrong_address = This shop has another web address.
error-account_required = You need an account for this.
error-account_too_new = Your account was created too late for this sale.
error-banned = This account is banned.
error-invalid_credentials = The email address or the password is wrong.
error-wrong_password = The password is wrong.
error-password_too_short = An operator needs a password of at least 12 characters.
error-email_required = Enter your email address.
error-email_not_proven = Open a new link from “Find my tickets” first.
error-link_invalid = This link is incomplete, used or expired.
error-awaits_bank_transfer = An order waits for your bank transfer. Wait for its tickets, or cancel it if you have sent no money.
error-balance_open = Your account still has a balance, or a ticket to send.
error-organiser_has_sales = You organise a coming event with sold tickets.
error-refunds_owed = Your buyers still wait for refunds.
error-last_administrator = You are this shop’s last administrator. Give another account that role first.
error-too_many_api_keys = You have as many keys as you may.
error-above_max_price = The tickets that are left cost more.
error-no_adjacent_seats = That many seats are not free side by side.
error-buyer_limit = That is more tickets than one buyer may have for this event.
error-add_on_limit = That is more of this add-on than one buyer may have.
error-too_many_tickets = That is too many tickets for one order.
error-too_many_guest_orders = For further orders, sign up.
error-too_many_locks_from_address = Too many unpaid tickets are held from your network.
error-currencies_differ = One order can have only one currency.
error-price_changed = The price has changed.
error-price_not_available = This price is not available.
error-price_too_small = This price is too low to be paid by card.
error-sale_not_started = The sale has not started yet.
error-sale_suspended = The sale is paused.
error-show_cancelled = This event is cancelled.
error-pass_has_order = You already hold tickets. Pay for them or release them first.
error-not_your_turn = It is not your turn yet.
error-room_full = You are next. Wait a moment.
error-turn_missed = Your turn is over. Join the waiting room again.
error-rank_used = This place has been used. Join the waiting room again.
error-foreign_token = This place belongs to another account.
error-order_refunded = This order was refunded.
error-already_refunded = This ticket was refunded already.
error-not_refundable = There is nothing to refund.
error-refund_asked = Your request still waits for an answer.
error-refund_refused = Your request was refused.
error-refund_deadline_passed = The time for refund requests is over.
error-already_admitted = The holder is already in.
error-not_admitted = This scan has not used the ticket.
error-too_many_undos = This ticket's scans were undone too often.
error-not_holder = You do not hold this ticket.
error-ticket_admitted = This ticket has been used.
error-ticket_offered = This ticket is being sent to somebody. Take it back first.
error-ticket_listed = This ticket is listed for resale. Withdraw it first.
error-ticket_resold = This ticket was resold.
error-ticket_transferred = This ticket was transferred.
error-ticket_refunded = This ticket was refunded.
error-sent_by_seller = The seller sends this ticket, so it cannot be passed on here.
error-transfer_closed = Tickets for this event can no longer be transferred or resold.
error-transfer_used = The transfer has been accepted.
error-transfer_cancelled = The transfer was cancelled.
error-transfer_expired = The transfer has expired.
error-own_transfer = You cannot accept your own transfer.
error-too_many_offers = There were too many transfers and listings.
error-resale_forbidden = The organiser does not allow resale.
error-resale_price_too_high = You can ask for at most what you paid.
error-charge_not_captured = Your payment is still being processed. Try again later.
error-charge_disputed = The payment is disputed, so the ticket cannot be resold.
error-charge_too_old = The payment is more than 180 days old, so the ticket cannot be resold.
error-nothing_paid = A free or refunded ticket cannot be resold.
error-paid_at_box_office = A ticket from the box office cannot be resold.
