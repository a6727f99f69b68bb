//! What calls cost as a shop grows. `shop.txt` describes the shop, and `calls.txt` the calls.

mod bench;
mod bench_seasons;
mod calls;
mod script;
mod shop;

use calls::reads_more;

#[tokio::test(start_paused = true)]
async fn no_call_reads_over_three_times_the_rows_in_a_shop_of_ten_times_the_size() {
    let mut calls = calls::measure(|part| part.sizes[0], 1, async |_| {}).await;
    calls.retain(|call| reads_more(call.first()));
    let [listed, cached] = ["grows", "cached"].map(script::lines_of);
    let mut failures = Vec::new();
    for call in calls.iter().filter(|call| reads_more(call.last()) && !listed.iter().any(|it| call.is_named_by(it))) {
        let [small, large] = call.last();
        let (rows, bytes) = ([small.rows(), large.rows()], [small.bytes, large.bytes]);
        failures.push(format!("{} reads {rows:?} rows for {bytes:?} bytes: {}", call.name(), large.tables()));
    }
    for line in listed.iter().chain(&cached).filter(|line| !calls.iter().any(|call| call.is_named_by(line))) {
        failures.push(format!("This is listed, but does not grow: {line}"));
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}
