//! The counts as Markdown tables: the stages of a purchase, other work, and the rows of a purchase by table.

use holdfast_ledger::storage::tables::Table;

use super::meter::{Counts, Quantity};
use crate::commands::bench::sale::report::table;
use crate::commands::bench::sale::site::Role;

/// The results so far.
#[derive(Default)]
pub struct Report {
    /// What timers cause in a second.
    pub idle: Counts,
    pub lock: Counts,
    /// The table of the kernel's work.
    pub kernel: String,
    /// The stages of a purchase, by their titles.
    pub stages: Vec<(&'static str, Counts)>,
    pub others: Vec<(&'static str, Counts)>,
}

impl Report {
    pub fn markdown(&self) -> String {
        let mut purchase = Counts::default();
        self.stages.iter().for_each(|(_, counts)| purchase.add(counts, 1.0));
        let mut columns = vec![("lock by the API", &self.lock)];
        columns.extend(self.stages.iter().map(|(title, counts)| (*title, counts)));
        columns.extend((!self.stages.is_empty()).then_some(("whole purchase", &purchase)));
        columns.push(("an idle second", &self.idle));
        let mut tables = by_quantity(&columns);
        if !self.others.is_empty() {
            let others: Vec<_> = self.others.iter().map(|(title, counts)| (*title, counts)).collect();
            tables = format!("{tables}\n{}", by_quantity(&others));
        }
        tables + &rows_by_table(&purchase)
    }
}

/// Returns a table with a row for each quantity of its first column.
fn by_quantity(columns: &[(&str, &Counts)]) -> String {
    let row = |title: &str, cell: &dyn Fn(&Counts) -> String| -> Vec<String> {
        [title.to_string()].into_iter().chain(columns.iter().map(|(_, counts)| cell(counts))).collect()
    };
    let Counts(first) = columns[0].1;
    let mut rows = Vec::new();
    if first.contains_key(&Quantity::Instructions(Role::Leader)) {
        rows.push(row("million instructions", &|counts| rounded(instructions(counts) / 1e6, 2)));
    }
    for quantity in first.keys().filter(|it| !matches!(it, Quantity::ReadFrom(_) | Quantity::WrittenTo(_))) {
        let (title, unit, decimals) = form(*quantity);
        rows.push(row(title, &|counts| rounded(counts.0.get(quantity).unwrap_or(&0.0) / unit, decimals)));
    }
    let header = [""].into_iter().chain(columns.iter().map(|(title, _)| *title));
    table(header.map(str::to_string).collect(), rows.into_iter())
}

/// Returns the tables of which a purchase reads or writes a row, those with the most writes first.
fn rows_by_table(purchase: &Counts) -> String {
    let count = |quantity| purchase.0.get(&quantity).map_or(0, |count| count.round() as u64);
    let of_table = |table: &Table| (count(Quantity::WrittenTo(*table)), count(Quantity::ReadFrom(*table)), *table);
    let mut tables: Vec<_> = Table::ALL.iter().map(of_table).filter(|(written, read, _)| written + read > 0).collect();
    if tables.is_empty() {
        return String::new();
    }
    tables.sort_unstable_by(|one, other| other.cmp(one));
    let rows =
        tables.iter().map(|(written, read, name)| vec![format!("{name:?}"), written.to_string(), read.to_string()]);
    format!("\n{}", table(["rows of a purchase", "written", "read by key"].map(str::to_string).to_vec(), rows))
}

fn instructions(counts: &Counts) -> f64 {
    counts.0.iter().filter(|(quantity, _)| matches!(quantity, Quantity::Instructions(_))).map(|(_, count)| count).sum()
}

/// Returns the title of a row, its unit, and its decimals.
pub fn form(quantity: Quantity) -> (&'static str, f64, usize) {
    match quantity {
        Quantity::Instructions(Role::Payments) => ("… of payments", 1e6, 2),
        Quantity::Instructions(Role::Notifications) => ("… of notifications", 1e6, 2),
        Quantity::Instructions(_) => ("… of the node", 1e6, 2),
        Quantity::Allocations => ("allocations", 1.0, 0),
        Quantity::AllocatedBytes => ("kB allocated", 1e3, 0),
        Quantity::PageBytes => ("kB of pages", 1e3, 1),
        Quantity::EmailBytes => ("kB of emails", 1e3, 1),
        Quantity::RowsRead | Quantity::ReadFrom(_) => ("rows read by key", 1.0, 0),
        Quantity::RowsWritten | Quantity::WrittenTo(_) => ("rows written", 1.0, 0),
        Quantity::Commands => ("commands of clients", 1.0, 1),
        Quantity::Entries => ("log entries", 1.0, 1),
        Quantity::Syncs => ("syncs of the log", 1.0, 1),
        Quantity::Events => ("events", 1.0, 1),
        Quantity::ServiceRequests => ("requests of services", 1.0, 1),
        Quantity::OtherRequests => ("other requests", 1.0, 1),
    }
}

/// Formats a count. Subtracting the timers' work may leave slightly less than nothing, which rounds to a zero without
/// a sign.
fn rounded(count: f64, decimals: usize) -> String {
    let scale = 10_f64.powi(decimals as i32);
    format!("{:.decimals$}", (count * scale).round() / scale + 0.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn processes_and_stages_add_up() {
        let counts = |node: f64, payments: f64| {
            let roles = [(Role::Leader, node), (Role::Payments, payments)];
            Counts(roles.map(|(role, count)| (Quantity::Instructions(role), count)).into())
        };
        let stages = vec![("page", counts(1e6, -1e3)), ("payment", counts(2e6, 4e6))];
        let text = Report { idle: counts(1e4, 0.0), lock: counts(5e5, 0.0), stages, ..Report::default() }.markdown();
        let cells = |line: usize| text.lines().nth(line).expect("a row").replace(' ', "");
        assert_eq!(cells(2), "|millioninstructions|0.50|1.00|6.00|7.00|0.01|");
        assert_eq!(cells(4), "|…ofpayments|0.00|0.00|4.00|4.00|0.00|");
    }

    #[test]
    fn tables_with_the_most_writes_come_first() {
        let rows = [
            (Quantity::ReadFrom(Table::Users), 8.8),
            (Quantity::WrittenTo(Table::Orders), 3.0),
            (Quantity::ReadFrom(Table::Deployment), -0.6),
        ];
        let text = rows_by_table(&Counts(rows.into())).replace(' ', "");
        assert_eq!(text.lines().skip(3).collect::<Vec<_>>(), ["|Orders|3|0|", "|Users|0|9|"]);
    }
}
