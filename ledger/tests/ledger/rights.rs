//! Who may send each command, whatever it names. Stories test the rights that depend on the state.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::command::{Actor, Batch, Command, Service, Submitted};
use holdfast_ledger::entities::{Roles, SignedIn};
use holdfast_ledger::outcome::{Refusal, Reply, Settled};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::Versions;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::walk::NOON_MS;
use crate::{arbitrary, assert_golden};

/// Enough to draw the rarest command.
const DRAWS: usize = 50_000;
/// The number of values of each command that are sent. An invalid one may be rejected before its caller is.
const SAMPLES: usize = 12;

fn send(state: &mut State<MemoryStore>, actor: Actor, command: Command) -> Settled {
    let batch = Batch { time_ms: NOON_MS, commands: vec![Submitted { actor, idempotency: None, command }] };
    state.apply(state.meta().index + 1, &batch).expect("a store in memory").outcomes.remove(0).settled
}

/// Returns a user with these roles, who is signed in.
fn user(state: &mut State<MemoryStore>, name: &str, roles: Roles) -> Actor {
    let (email, agent) = (format!("{name}@example.com"), String::new());
    let sign_up = Command::SignUp { email, password_hash: "hash".into(), agent: agent.clone() };
    let Ok(Reply::SignedIn { user, .. }) = send(state, Actor::Anonymous, sign_up) else { panic!("no account") };
    send(state, Actor::System, Command::SetRoles { user, roles }).expect("the cluster sets roles");
    match send(state, Actor::Anonymous, Command::SignIn { user, epoch: 1, agent }) {
        Ok(Reply::SignedIn { user, session, epoch }) => Actor::User(SignedIn { user, session, epoch }),
        other => panic!("{name} is not signed in: {other:?}"),
    }
}

/// Returns the name of a command. Each kind of edit has its own senders, and so its own name.
fn name_of(command: &Command) -> String {
    let variant = |debug: String| debug.chars().take_while(char::is_ascii_alphanumeric).collect::<String>();
    match command {
        Command::Edit { edit, .. } => format!("Edit::{}", variant(format!("{edit:?}"))),
        _ => variant(format!("{command:?}")),
    }
}

#[test]
fn each_command_has_its_senders() {
    let mut state = State::open(MemoryStore::default()).expect("a store in memory");
    let raise = Command::RaiseVersion { to: Versions::SHIPPED.max, certificate: None };
    send(&mut state, Actor::System, raise).expect("the cluster raises its version");
    let none = Roles { seller: false, operator_read: false, operator_admin: false };
    let senders = [
        ("nobody", Actor::Anonymous),
        ("buyer", user(&mut state, "buyer", none)),
        ("seller", user(&mut state, "seller", Roles { seller: true, operator_read: true, ..none })),
        ("admin", user(&mut state, "admin", Roles { operator_admin: true, ..none })),
        ("payments", Actor::Service(Service::Payments)),
        ("notifications", Actor::Service(Service::Notifications)),
        ("cluster", Actor::System),
    ];
    let (mut runner, commands) = (TestRunner::deterministic(), arbitrary::command());
    let mut samples: BTreeMap<String, Vec<Command>> = BTreeMap::new();
    for _ in 0..DRAWS {
        let command = commands.new_tree(&mut runner).expect("a command").current();
        samples.entry(name_of(&command)).or_default().push(command);
    }
    let mut table: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for (name, commands) in &samples {
        let is_rejected = |actor: &Actor, command: &Command| {
            let mut copy = State::open(state.store().clone()).expect("a store in memory");
            let refusal = send(&mut copy, actor.clone(), command.clone()).err();
            // A sign-in with an outdated epoch is rejected for what it names.
            let is_sign_in = matches!(command, Command::SignIn { .. });
            refusal == Some(Refusal::Forbidden) || (refusal == Some(Refusal::NotSignedIn) && !is_sign_in)
        };
        let allowed = senders.iter().filter(|(_, it)| !commands.iter().take(SAMPLES).any(|one| is_rejected(it, one)));
        table.entry(allowed.map(|(who, _)| *who).collect::<Vec<_>>().join(", ")).or_default().insert(name);
    }
    let section =
        |(who, names): (String, BTreeSet<&str>)| format!("[{who}]\n  {}\n", Vec::from_iter(names).join("\n  "));
    assert_golden("rights.txt", |_| table.into_iter().map(section).collect());
}
