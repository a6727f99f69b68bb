//! How an email lists a season order: by its seats and their cards, and not by its lines.

use holdfast_ledger::money::Currency;
use holdfast_model::amounts::price;
use holdfast_model::labels::in_one_line;
use holdfast_model::season_wording::{by_card, period};
use holdfast_model::seasons::OrderSeasonView;

use super::content::{EmailContent, EmailLine, Group, Purchase};
use super::passes::Pass;

impl Purchase {
    /// Lists a whole season order by its seats, without codes.
    pub(super) fn of_season(mut self, season: &OrderSeasonView, period: String, currency: Currency) -> Purchase {
        self.groups.truncate(1);
        for group in &mut self.groups {
            (group.name, group.starts, group.is_season) = (season.name.clone(), period.clone(), true);
            let seats = season.seats.iter();
            group.lines = seats
                .map(|seat| EmailLine { title: seat.label(), price: price(seat.price, currency), code_of: None })
                .collect();
        }
        Purchase { event: season.name.clone(), ..self }
    }
}

/// Returns the cards of one season. Each element of `cards` has the tickets of one.
fn group_of(name: &str, cards: &[Vec<&Pass>]) -> Group {
    let mut group = Group::of(&cards[0][0].details());
    let period = period(cards.iter().flatten().map(|pass| &pass.seat));
    (group.name, group.starts, group.is_season) = (name.into(), period, true);
    for first in cards.iter().map(|tickets| tickets[0]) {
        let holder = first.holder_name.as_deref().unwrap_or_default();
        let title = in_one_line(&[holder.into(), first.details().short_name()]);
        group.lines.push(EmailLine { title, price: String::new(), code_of: Some(first.ticket_id) });
    }
    group
}

/// Returns a line for each date of these tickets, the earliest first.
fn dates_of(mut tickets: Vec<&Pass>) -> Vec<EmailLine> {
    tickets.sort_by_key(|pass| (pass.seat.starts_ms(), pass.seat.show_id));
    tickets.dedup_by_key(|pass| pass.seat.show_id);
    let line = |date: &Pass| EmailLine {
        title: date.details().event().into(),
        price: date.seat.starts().map(|starts| starts.local).unwrap_or_default(),
        code_of: None,
    };
    tickets.into_iter().map(line).collect()
}

impl EmailContent {
    /// Puts each card in the place of the codes of the tickets that it opens, and lists their dates below.
    pub(super) fn with_cards(mut self) -> EmailContent {
        let passes = self.passes.as_deref().unwrap_or_default();
        let mut cards = by_card(passes, |pass| pass.card.as_ref());
        cards.retain(|tickets| tickets[0].card.is_some());
        if cards.is_empty() {
            return self;
        }
        let season =
            |tickets: &Vec<&Pass>| tickets[0].card.as_ref().map(|card| (card.season_id, card.season_name.clone()));
        let seasons = cards.chunk_by(|one, other| season(one) == season(other));
        let mut groups = Vec::from_iter(seasons.filter_map(|cards| Some(group_of(&season(&cards[0])?.1, cards))));
        let has_card =
            |line: &EmailLine| passes.iter().any(|it| it.card.is_some() && line.code_of == Some(it.ticket_id));
        for mut group in std::mem::take(&mut self.groups).into_iter().filter(|group| !group.is_season) {
            group.lines.retain(|line| !has_card(line));
            groups.extend(Some(group).filter(|group| !group.lines.is_empty()));
        }
        let lines = [dates_of(cards.concat()), std::mem::take(&mut self.lines)].concat();
        EmailContent { groups, lines, ..self }
    }

    #[cfg(not(madsim))]
    pub(super) fn has_cards(&self) -> bool {
        self.groups.iter().any(|group| group.is_season && group.lines.iter().any(|line| line.code_of.is_some()))
    }
}
