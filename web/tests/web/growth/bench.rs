//! `make bench-features`: the CPU time of every call, in a shop of ten times a large venue's size and in a tenth of it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use holdfast_ledger::invariants::check_invariants;

use super::calls::{self, Call, Cost, FACTOR_MAX, reads_more};
use super::script::{self, Line, Part};
use super::shop::Shop;

const RUNS: usize = 5;
/// The benchmark's own writes make short lists longer, which is not growth.
const FEW_ROWS: u64 = 100;
const SHOWS_PAGE: &str = "visitor GET /shows/$show";
const FRONT_PAGE: &str = "visitor GET /";

/// Returns the median CPU time in each shop, in microseconds.
fn medians(call: &Call) -> [u64; 2] {
    call.runs.each_ref().map(|runs| {
        let mut times = Vec::from_iter(runs.iter().map(|cost| cost.cpu_us));
        times.sort_unstable();
        times[times.len() / 2]
    })
}

fn grows(call: &Call) -> bool {
    let [small, large] = medians(call);
    (reads_more(call.last()) && call.last()[1].rows() > FEW_ROWS) || large > FACTOR_MAX * small
}

fn print<'a>(title: &str, calls: impl Iterator<Item = &'a Call>) {
    println!(
        "\n{title}\n\n| call | CPU time, ms | first run, ms | rows | kB | its tables |\n|---|---|---|---|---|---|"
    );
    for call in calls {
        let [small_ms, large_ms] = medians(call).map(|us| us as f64 / 1e3);
        let [small, large] = call.last();
        println!(
            "| `{}` | {small_ms:.1} → {large_ms:.1} | {} | {} → {} | {} | {} |",
            call.name(),
            call.first()[1].cpu_us / 1_000,
            small.rows(),
            large.rows(),
            large.bytes / 1_000,
            large.tables()
        );
    }
}

/// Returns the size of each part in the large shop. The variable `SHAPE` changes some, such as `dates=10 buyers=5000`.
fn shape() -> BTreeMap<String, u32> {
    let size = |part: Part| Some((part.name, *part.sizes.get(1)?));
    let mut sizes = BTreeMap::from_iter(script::parts().into_iter().filter_map(size));
    for setting in std::env::var("SHAPE").unwrap_or_default().split_whitespace() {
        let (name, size) = setting.split_once('=').expect("SHAPE has words such as dates=10");
        *sizes.get_mut(name).expect("SHAPE names parts of shop.txt") = size.parse().expect("a size is a number");
    }
    sizes
}

/// Does the work of `holdfast verify`.
async fn verify(shop: &mut Shop) -> Result<usize, String> {
    let checked = shop.world.node.read_now(|state| Ok(check_invariants(state))).unwrap();
    checked.map(|()| 0).map_err(|broken| broken.join("\n"))
}

#[tokio::test(start_paused = true)]
#[ignore = "measures for minutes; run by make bench-features"]
async fn every_feature_is_timed() {
    let sizes = shape();
    let (mut checks, mut routes) = (Vec::new(), Vec::new());
    let after = async |shop: &mut Shop| {
        checks.push(vec![Cost::of(shop, verify).await.unwrap()]);
        routes = calls::routes(&shop.world);
    };
    let mut calls = calls::measure(|part| sizes[&part.name], RUNS, after).await;
    let check = Call { line: "operator holdfast verify".into(), runs: [checks.remove(0), checks.remove(0)] };
    calls.push(check);
    calls.sort_by_key(|call| Reverse(medians(call)[1]));

    let is_timed = |method: &str, route: &str| {
        calls.iter().map(|call| Line::of(&call.line)).any(|line| line.method == method && line.reaches(route))
    };
    routes.retain(|(method, route)| method != "GET" && route.starts_with("/api/"));
    let timed = routes.iter().filter(|(method, route)| is_timed(method.as_str(), route)).count();
    let is_release = std::env::current_exe().unwrap().iter().any(|directory| directory == "release");
    let build = if is_release { "release" } else { "the tests' build, which is mostly unoptimised" };
    println!("\nBuild: {build}. The large shop: {sizes:?}");
    println!("{} calls: every GET route, and {timed} of the API's {} others.", calls.len(), routes.len());

    let listed = script::lines_of("grows");
    let is_listed = |call: &&Call| listed.iter().any(|line| call.is_named_by(line));
    print("The dearest calls", calls.iter().take(10));
    let cached = script::lines_of("cached");
    print("Calls that fill a cache", calls.iter().filter(|call| cached.iter().any(|line| call.is_named_by(line))));
    print("The dearest calls that do not grow", calls.iter().filter(|call| !grows(call)).take(10));
    print("Calls that grow, and are listed", calls.iter().filter(|call| grows(call)).filter(is_listed));
    print("Other calls that grow", calls.iter().filter(|call| grows(call) && !is_listed(call)));

    let find = |line: &str| calls.iter().find(|call| call.line == line).unwrap();
    let is_page = |call: &&Call| {
        let Line { method, path, .. } = Line::of(&call.line);
        method == "GET" && !path.starts_with("/api/") && !path.contains(".pdf") && !path.contains(".csv")
    };
    let pages = [find(SHOWS_PAGE), find(FRONT_PAGE)].into_iter().chain(calls.iter().filter(is_page).take(10));
    print("A show's page, the front page, and the dearest pages", pages);
    let ratio = |call: &Call| medians(call)[1] as f64 / medians(find(SHOWS_PAGE))[1] as f64;
    println!("\nThe dearest page to a show's page: {:.1}", ratio(calls.iter().find(is_page).unwrap()));
    println!("The front page to a show's page: {:.1}", ratio(find(FRONT_PAGE)));
}
