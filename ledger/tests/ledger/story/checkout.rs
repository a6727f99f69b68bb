//! The checkout in stories: ways to pay, questions, and a new choice.
//!
//! | line | meaning |
//! |---|---|
//! | `methods [card ideal] [days=N\|none]`, `offered o1` | the shop's methods; prints those of an order |
//! | `bob: abandon p1`, `payments: late_money p1 [failure=…]`, `payments: refund_late p1`, `payments: retry_unfunded p1` | the ends of an attempt |
//! | `bob: replace s1 2`, `bob: replace_seats t1 t2` | `best` and `seat` in place of unpaid orders |
//! | `bob: mixed s1 2 t1 t2 in=c2 [code=…]` | a party and seats in one such order |
//! | `ann: questions s1 "meal choice ticket required in:Stalls" … [label=…]` | each is an id, a kind and flags. A choice has Fish and Vegan |
//! | `bob: answer o1 "meal t1=Fish" "terms=yes"`, `bob: pay_with o1 …`, `bob: confirm_with o1 …` | answers, alone or with a payment |
//! | `answers o1`, `answer_counts s1` | prints an order's questions and answers, or the counts of a show's |

use holdfast_ledger::command::{
    ChangeFields, Command, DateDetails, NewAnswer, OrderChoice, PaymentFields, Seen, ShowChange, Wanted, WantedSeat,
};
use holdfast_ledger::entities::{
    LateMoney, PaymentMethod, Question, QuestionFields, QuestionKind, QuestionScope, TICKED,
};
use holdfast_ledger::id::{OrderId, PaymentId, ShowId, TicketId};
use holdfast_ledger::query::{self, AnsweredSlot};
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, subject};
use super::shows::party;
use super::{Fallible, Story, describe};

pub const COMMANDS: &[&str] = &[
    "methods",
    "abandon",
    "late_money",
    "refund_late",
    "retry_unfunded",
    "replace",
    "replace_seats",
    "mixed",
    "questions",
    "answer",
    "pay_with",
    "confirm_with",
];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let tagged = Default::default();
    Ok(match name {
        "methods" => {
            let days_ahead_max = arguments.take_key("days").map(|days| days.parse().ok());
            let named = std::iter::from_fn(|| arguments.next_pos()).map(PaymentMethod::named);
            let methods: Vec<_> = named.collect::<Option<_>>().ok_or("no such method")?;
            Command::SetPaymentMethods { methods: Some(methods).filter(|it| !it.is_empty()), days_ahead_max, tagged }
        }
        "abandon" => Command::AbandonPayment { payment: PaymentId(subject(arguments, story)?), tagged },
        "late_money" => {
            let late = arguments.take_key("failure").map_or(LateMoney::Refunded, |code| LateMoney::Kept(code.into()));
            Command::RecordLateMoney { payment: PaymentId(subject(arguments, story)?), late, tagged }
        }
        "refund_late" => Command::RecordLateMoney {
            payment: PaymentId(subject(arguments, story)?),
            late: LateMoney::Refunding,
            tagged,
        },
        "retry_unfunded" => Command::RetryUnfundedRefund { payment: PaymentId(subject(arguments, story)?), tagged },
        "replace" => {
            Command::ReplaceOrder { choice: OrderChoice::Parties(vec![party(arguments, story)?]), code: None, tagged }
        }
        "replace_seats" | "mixed" => {
            let code = arguments.take_key("code").map(Into::into);
            let party = (name == "mixed").then(|| party(arguments, story)).transpose()?;
            let seat = |name: &str| {
                let wanted = Wanted { ticket: TicketId(story.names.id(name)?), seen: Seen::Nothing };
                Ok(WantedSeat { wanted, price_name: None })
            };
            let seats = std::iter::from_fn(|| arguments.next_pos()).map(seat).collect::<Fallible<_>>()?;
            let choice = match party {
                Some(party) => OrderChoice::Mixed(seats, vec![party]),
                None => OrderChoice::Seats(seats),
            };
            Command::ReplaceOrder { choice, code, tagged }
        }
        "questions" => questions(arguments, story)?,
        _ => {
            let order = OrderId(subject(arguments, story)?);
            let answers = std::iter::from_fn(|| arguments.next_pos()).map(|words| answer(words, story));
            let answers = answers.collect::<Fallible<_>>()?;
            match name {
                "answer" => Command::SetAnswers { order, answers, tagged },
                "confirm_with" => Command::confirm_order(order, Some(answers)),
                _ => {
                    let fields = PaymentFields { return_url: None, answers: Some(answers) };
                    Command::begin_payment(order, "tok_visa".into(), fields)
                }
            }
        }
    })
}

fn questions<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let (show, label) = (ShowId(subject(arguments, story)?), arguments.take_key("label"));
    let saved = query::show(story.state(), show)?.ok_or("no such show")?;
    let questions = std::iter::from_fn(|| arguments.next_pos()).map(|words| question(words, label)).collect();
    let date = DateDetails { details: saved.details, extras: saved.extras, production: None };
    let change = Box::new(ShowChange { date, is_other_event: false, terms: None });
    let tagged = ChangeFields { questions: Some(questions), ..ChangeFields::default() };
    Ok(Command::ChangeTaggedShow { show, version: None, change, all_dates: true, tagged })
}

fn question(words: &str, label: Option<&str>) -> Question {
    let words: Vec<&str> = words.split(' ').collect();
    let kind = match words.get(1).copied() {
        Some("name") => QuestionKind::Name,
        Some("choice") => QuestionKind::Choice,
        Some("tick") => QuestionKind::Tick,
        _ => QuestionKind::Text,
    };
    Question {
        id: words[0].into(),
        label: label.unwrap_or(words[0]).into(),
        kind,
        scope: if words.contains(&"ticket") { QuestionScope::Ticket } else { QuestionScope::Order },
        is_required: words.contains(&"required"),
        options: if kind == QuestionKind::Choice { vec!["Fish".into(), "Vegan".into()] } else { Vec::new() },
        categories: words.iter().filter_map(|word| word.strip_prefix("in:")).map(String::from).collect(),
        tagged: QuestionFields { on_receipt: words.contains(&"receipt").then_some(()) },
        ..Question::implied()
    }
}

fn answer<S: Write>(words: &str, story: &Story<S>) -> Fallible<NewAnswer> {
    let (place, value) = words.split_once('=').ok_or("an answer is QUESTION [TICKET]=VALUE")?;
    let (question, ticket) = place.split_once(' ').map_or((place, None), |(question, name)| (question, Some(name)));
    let ticket = ticket.map(|name| story.names.id(name)).transpose()?.map(TicketId);
    Ok(NewAnswer { question: question.into(), ticket, value: if value == "yes" { TICKED } else { value }.into() })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_checkout(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        if name == "answer_counts" {
            let counts = query::answer_counts(self.state(), ShowId(subject(arguments, self)?))?;
            let counts = Vec::from_iter(counts.iter().map(|it| format!("{} {} {}", it.question, it.value, it.count)));
            return Ok(if counts.is_empty() { "none".into() } else { counts.join("; ") });
        }
        let id = OrderId(subject(arguments, self)?);
        let order = query::order(self.state(), id)?.ok_or("no such order")?;
        if name == "offered" {
            let methods = query::methods_of_order(self.state(), &order)?;
            return Ok(methods.iter().map(|method| method.name()).collect::<Vec<_>>().join(" "));
        }
        let line = |AnsweredSlot { slot, value, answered_ms, wording }| {
            let ticket = slot.ticket.map(|ticket| format!(" {}", self.names.of(ticket.0))).unwrap_or_default();
            let required = if slot.question.is_required { ", required" } else { "" };
            let consent =
                wording.zip(answered_ms).map(|(words, ms)| format!(" to {words:?} at {}", describe::time(ms)));
            let (user, value) = (self.names.of(slot.user.0), value.unwrap_or("none".into()));
            format!("{}{ticket}{required}, of {user}: {value}{}\n", slot.question.id, consent.unwrap_or_default())
        };
        Ok(query::answered_slots(self.state(), id, &order)?.into_iter().map(line).collect())
    }
}
