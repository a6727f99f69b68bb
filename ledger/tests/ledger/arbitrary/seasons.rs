//! Generates the commands of seasons.

use holdfast_ledger::command::{Command, NewSeason, NewSeasonPrice, SeasonIssue, SeasonOrder, SeasonPlace};
use holdfast_ledger::entities::{Holders, IssueMethod, PriceRules, Renews};
use holdfast_ledger::id::{CategoryId, Id, SeasonId, ShowId};
use holdfast_ledger::secret::Secret;
use proptest::collection::vec;
use proptest::option::weighted;
use proptest::prelude::*;
use proptest::sample::select;

use super::{SHOW_INDEX, decimal, id, maybe, name, number, order, secret, small, text, ticket};

pub fn commands() -> BoxedStrategy<Command> {
    let season = || id().prop_map(SeasonId);
    let show = || prop_oneof![4 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId);
    let named = |usual: &'static str| prop_oneof![4 => Just(usual.to_string()), 1 => name()];
    let rules =
        (weighted(0.2, number()), weighted(0.2, number()), weighted(0.2, small()), weighted(0.2, secret(name())))
            .prop_map(|(from_ms, until_ms, limit, code)| PriceRules {
                from_ms,
                until_ms,
                limit,
                code,
                ..Default::default()
            });
    let price = (named("Stalls"), named("Adult"), decimal(), rules)
        .prop_map(|(category, name, total, rules)| NewSeasonPrice { category, name, total, rules });
    let holders = prop_oneof![season().prop_map(Holders::OfSeason), show().prop_map(Holders::OfDate)];
    let renews = (holders, number()).prop_map(|(holders, until_ms)| Renews { holders, until_ms });
    let new = (name(), vec(show(), 0..3), vec(price.boxed(), 0..3), weighted(0.2, renews))
        .prop_map(|(name, dates, prices, renews)| Box::new(NewSeason { name, dates, prices, renews }));
    let wanted = || {
        let place = prop_oneof![
            ticket().prop_map(SeasonPlace::Seat),
            id().prop_map(CategoryId).prop_map(SeasonPlace::Standing)
        ];
        (season(), vec((place, named("Adult")), 0..3), weighted(0.2, decimal()), weighted(0.2, order()))
            .prop_map(|(season, seats, total, renews)| {
                Box::new(SeasonOrder { season, seats, total, renews, seed: Secret([7; 16]) })
            })
            .boxed()
    };
    let issue = (select(IssueMethod::ALL.to_vec()), name(), weighted(0.3, text()), vec(ticket(), 0..2)).prop_map(
        |(method, name, email, despite_renewal)| Box::new(SeasonIssue { method, name, email, despite_renewal }),
    );
    let tagged = Default::default;
    prop_oneof![
        (maybe(season()), maybe(number()), new.boxed()).prop_map(move |(season, version, new)| Command::PutSeason {
            season,
            version,
            new,
            tagged: tagged()
        }),
        (season(), maybe(number())).prop_map(move |(season, version)| Command::DeleteSeason {
            season,
            version,
            tagged: tagged()
        }),
        (wanted(), maybe(secret(name())), any::<bool>()).prop_map(move |(order, code, replaces)| {
            Command::PlaceSeasonOrder { order, code, replaces, tagged: tagged() }
        }),
        (wanted(), issue.boxed()).prop_map(move |(order, issue)| Command::IssueSeason {
            order,
            issue,
            tagged: tagged()
        }),
        (order(), small()).prop_map(move |(order, seat)| Command::ReplaceCard { order, seat, tagged: tagged() }),
        (season(), name(), any::<bool>()).prop_map(move |(season, message, invites)| Command::MessageHolders {
            season,
            message,
            invites,
            tagged: tagged()
        }),
    ]
    .boxed()
}
