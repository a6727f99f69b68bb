//! Finds the calls of all routes, and measures them in a shop of two sizes.

use std::cmp::Reverse;
use std::time::Duration;

use holdfast_ledger::storage::tables::Table;
use holdfast_testkit::client::Client;
use holdfast_testkit::clock;
use holdfast_testkit::world::World;
use http::Method;
use rustix::time::{ClockId, clock_gettime};

use super::script::{self, Line, Part};
use super::shop::Shop;

/// A call grows if it costs more than this many times as much in the large shop.
pub const FACTOR_MAX: u64 = 3;

pub struct Cost {
    /// The rows read by key and in ranges, with the largest table first.
    tables: Vec<(Table, u64)>,
    pub cpu_us: u64,
    pub bytes: usize,
}

impl Cost {
    /// Measures some work, and what the node and the payments service do because of it.
    pub async fn of(
        shop: &mut Shop,
        work: impl AsyncFnOnce(&mut Shop) -> Result<usize, String>,
    ) -> Result<Cost, String> {
        let (before, began_us) = (rows_read(&shop.world), cpu_us());
        let bytes = work(shop).await?;
        tokio::time::sleep(Duration::from_millis(1)).await;
        let cpu_us = cpu_us() - began_us;
        let read = rows_read(&shop.world).into_iter().zip(before).map(|(after, before)| after - before);
        let mut tables: Vec<_> = Table::ALL.iter().copied().zip(read).filter(|(_, rows)| *rows > 0).collect();
        tables.sort_by_key(|(_, rows)| Reverse(*rows));
        Ok(Cost { tables, cpu_us, bytes })
    }

    pub fn rows(&self) -> u64 {
        self.tables.iter().map(|(_, rows)| rows).sum()
    }

    /// Names the tables with the most rows.
    pub fn tables(&self) -> String {
        Vec::from_iter(self.tables.iter().take(4).map(|(table, rows)| format!("{table:?} {rows}"))).join(", ")
    }
}

pub fn reads_more([small, large]: [&Cost; 2]) -> bool {
    large.rows() > FACTOR_MAX * small.rows().max(1)
}

fn rows_read(world: &World) -> Vec<u64> {
    world.node.read_now(|state| Ok(Table::ALL.iter().map(|table| state.store().rows_read(*table)).collect())).unwrap()
}

fn cpu_us() -> u64 {
    let time = clock_gettime(ClockId::ProcessCPUTime);
    time.tv_sec as u64 * 1_000_000 + time.tv_nsec as u64 / 1_000
}

/// A line of the script, and the costs of its runs in each shop.
pub struct Call {
    pub line: String,
    pub runs: [Vec<Cost>; 2],
}

impl Call {
    fn all(lines: Vec<String>) -> Vec<Call> {
        lines.into_iter().map(|line| Call { line, runs: Default::default() }).collect()
    }

    async fn run(&mut self, shop: &mut Shop, step: usize) -> Result<(), String> {
        let cost = Cost::of(shop, async |shop| shop.run(&self.line).await).await?;
        self.runs[step].push(cost);
        Ok(())
    }

    pub fn name(&self) -> String {
        let Line { who, method, path, .. } = Line::of(&self.line);
        format!("{method} {path} ({who})")
    }

    /// Returns the first run in each shop, in which the call has not filled any cache yet.
    pub fn first(&self) -> [&Cost; 2] {
        self.runs.each_ref().map(|runs| &runs[0])
    }

    pub fn last(&self) -> [&Cost; 2] {
        self.runs.each_ref().map(|runs| &runs[runs.len() - 1])
    }

    /// Returns whether a line of the parts `grows` and `cached` names this call.
    pub fn is_named_by(&self, listed: &str) -> bool {
        let Line { method, path, .. } = Line::of(&self.line);
        listed.starts_with(&format!("{method} {path} "))
    }
}

/// Returns the methods and paths of the API and the pages. Static files declare no route.
pub fn routes(world: &World) -> Vec<(Method, String)> {
    let app = world.app();
    drop(crate::router(app.clone()));
    app.routes.all()
}

/// Returns those who try a route.
fn callers(route: &str) -> &'static [&'static str] {
    match route.trim_start_matches("/api").split('/').nth(1) {
        Some("operator") => &["operator"],
        Some("services") => &["payments", "notifications"],
        Some("sell" | "sales") => &["organiser", "reseller"],
        _ => &["organiser", "reseller", "buyer"],
    }
}

/// Returns a line for each caller to whom a GET route responds with success, and those of the part `reads`.
async fn find_reads(shop: &mut Shop, failures: &mut Vec<String>) -> Vec<String> {
    let mut lines = script::lines_of("reads");
    let mut routes = routes(&shop.world);
    routes.retain(|(method, _)| method == Method::GET);
    // A path without variable parts goes first, as in the router.
    routes.sort_by_key(|(_, route)| route.matches('{').count());
    let route_of = |line: &String| routes.iter().map(|(_, route)| route).find(|route| Line::of(line).reaches(route));
    let known: Vec<_> = lines.iter().filter_map(route_of).collect();
    let document = Client::anonymous(&shop.world.url).get("/api/openapi.json").await.body;
    for (_, route) in &routes {
        // Without a limit, the API's lists have up to 1,000 rows, which the small shop does not fill.
        let mut parameters = document["paths"][route]["get"]["parameters"].as_array().into_iter().flatten();
        let query = if parameters.any(|it| it["name"] == "limit") { "?limit=20" } else { "" };
        let mut rejections = Vec::new();
        for who in callers(route) {
            let line = format!("{who} GET {}{query}", script::path_of(route));
            match shop.run(&line).await {
                Ok(_) if lines.contains(&line) => {}
                Ok(_) => lines.push(line),
                Err(rejection) => rejections.push(rejection),
            }
        }
        if rejections.len() == callers(route).len() && !known.contains(&route) {
            failures.push(format!("GET {route} needs a line in calls.txt:\n  {}", rejections.join("\n  ")));
        }
    }
    lines
}

/// Grows each part to a tenth of its size and then to all of it, and makes every call `runs` times in both shops.
/// A call that fills a cache runs at least twice. `after` gets each shop once its calls are made.
pub async fn measure(size: impl Fn(&Part) -> u32, runs: usize, mut after: impl AsyncFnMut(&mut Shop)) -> Vec<Call> {
    let mut shop = Shop::start().await;
    let (mut reads, mut changes, mut failures) = (Vec::new(), Call::all(script::lines_of("changes")), Vec::new());
    let cached = script::lines_of("cached");
    for step in 0..2 {
        for part in script::parts().iter().filter(|part| !part.sizes.is_empty()) {
            let tenth = size(part) / 10;
            shop.grow(part, [tenth, size(part) - tenth][step]).await;
        }
        if step == 0 {
            reads = Call::all(find_reads(&mut shop, &mut failures).await);
        }
        clock::advance(Duration::from_secs(5)).await;
        shop.empty_caches();
        for call in &mut reads {
            let fills_cache = cached.iter().any(|line| call.is_named_by(line));
            for _ in 0..runs.max(1 + usize::from(fills_cache)) {
                failures.extend(call.run(&mut shop, step).await.err());
            }
        }
        for _ in 0..runs {
            shop.begin_run();
            for call in &mut changes {
                failures.extend(call.run(&mut shop, step).await.err());
            }
        }
        assert!(failures.is_empty(), "\n{}", failures.join("\n"));
        after(&mut shop).await;
    }
    reads.into_iter().chain(changes).collect()
}
