//! Tests of the pace, with a paused clock.

use tokio::time::{sleep, sleep_until, timeout};

use super::*;

#[tokio::test(start_paused = true)]
async fn a_second_never_has_more_requests_than_allowed() {
    let (pace, started) = (Pace::new(5, 8), Instant::now());
    for _ in 0..20 {
        pace.enter(Endpoint::Read).await;
    }
    assert_eq!(started.elapsed().as_millis(), 3 * WINDOW.as_millis());
    pace.enter(Endpoint::Create).await;
    assert_eq!(started.elapsed().as_millis(), 3 * WINDOW.as_millis(), "another endpoint has its own places");
}

#[tokio::test(start_paused = true)]
async fn payments_at_the_reported_rate_build_no_queue() {
    for (endpoint, all, expected) in [(10, 40, 9), (10, 10, 3), (25, 25, 7)] {
        assert_eq!(Pace::new(endpoint, all).payments_per_s(), expected);
        let takes_over_a_minute = async |per_s: u32| {
            let (pace, started) = (Pace::new(endpoint, all), Instant::now());
            for request in [Endpoint::Create, Endpoint::Confirm, Endpoint::Capture].repeat(60 * per_s as usize) {
                pace.enter(request).await;
            }
            started.elapsed().as_secs() >= 60
        };
        assert!(!takes_over_a_minute(expected).await && takes_over_a_minute(expected + 1).await, "{endpoint}, {all}");
    }
    assert_eq!([Pace::new(0, 0), Pace::new(1, 1)].map(|pace| pace.payments_per_s()), [0, 1]);
}

#[tokio::test(start_paused = true)]
async fn instances_together_have_at_most_50_live_requests_in_progress() {
    for (instances, part) in [(1, 50), (3, 16), (60, 1)] {
        let (pace, mut open) = (Pace::new(25, 100).live().shared(), Vec::new());
        pace.divide_by(instances);
        for _ in 0..60 {
            open.extend(timeout(2 * WINDOW, pace.enter(Endpoint::Confirm)).await);
        }
        assert_eq!(open.len(), part);
        open.pop();
        assert!(timeout(2 * WINDOW, pace.enter(Endpoint::Confirm)).await.is_ok());
    }
}

#[tokio::test(start_paused = true)]
async fn a_backlog_gets_the_whole_rate_once_the_instance_knows_that_it_is_alone() {
    let (pace, started) = (Pace::new(25, 100).shared(), Instant::now());
    let backlog = futures_util::future::join_all((0..200).map(|_| pace.enter(Endpoint::Create)));
    let told = async {
        sleep(WINDOW / 2).await;
        pace.divide_by(1);
    };
    tokio::join!(backlog, told);
    assert!(started.elapsed() <= 8 * WINDOW, "{:?}", started.elapsed());
}

#[tokio::test(start_paused = true)]
async fn shared_limits_follow_the_number_of_instances() {
    let (shared, own) = (Pace::new(25, 100).shared(), Pace::new(25, 100));
    let in_one_window = async |pace: &Pace, instances: usize| {
        sleep(WINDOW).await;
        pace.divide_by(instances);
        let mut sent = 0;
        while timeout(WINDOW / 2, pace.enter(Endpoint::Confirm)).await.is_ok() {
            sent += 1;
        }
        sent
    };
    for (instances, part) in [(1, 25), (3, 8), (2, 12), (40, 1), (1, 25)] {
        assert_eq!(in_one_window(&shared, instances).await, part, "{instances}");
    }
    assert_eq!(in_one_window(&own, 3).await, 25);
    assert_eq!([shared, Pace::new(25, 25).shared()].map(|pace| pace.payments_per_s()), [20, 6]);
}

#[tokio::test(start_paused = true)]
async fn instances_together_use_the_rate_of_one_and_no_more() {
    for (instances, expected) in [(1, 2_500), (2, 2_520), (3, 2_520), (5, 2_500), (7, 2_205)] {
        let (pace, started, mut sent) = (Pace::new(25, 100).shared(), Instant::now(), Vec::new());
        pace.divide_by(instances);
        while timeout_at(started + WINDOW * 100 - Duration::from_millis(10), pace.enter(Endpoint::Confirm))
            .await
            .is_ok()
        {
            sent.push(Instant::now());
        }
        assert_eq!(sent.len() * instances, expected, "{instances}");
        let too_many = sent.windows(25 / instances + 1);
        assert!(too_many.into_iter().all(|times| times[times.len() - 1] - times[0] >= WINDOW_MIN), "{instances}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_buyer_does_not_wait_behind_twenty_refunds() {
    let (pace, started) = (Pace::new(20, 2), Instant::now());
    let refunds = futures_util::future::join_all((0..20).map(|_| pace.enter(Endpoint::Refund)));
    let buyer = async {
        pace.enter(Endpoint::Confirm).await;
        started.elapsed()
    };
    assert_eq!(tokio::join!(biased; refunds, buyer).1, WINDOW);
}

#[tokio::test(start_paused = true)]
async fn captures_yield_to_buyers_for_a_moment() {
    let (pace, started) = (Pace::new(20, 2), Instant::now());
    let captures = futures_util::future::join_all((0..20).map(|_| pace.enter(Endpoint::Capture)));
    let buyer = async |arrives: Duration| {
        sleep_until(started + arrives).await;
        pace.enter(Endpoint::Confirm).await;
        started.elapsed()
    };
    let (_, early, late) = tokio::join!(biased; captures, buyer(Duration::ZERO), buyer(CAPTURE_YIELD_MAX + PAUSE_MIN));
    assert_eq!((early, late), (WINDOW, WINDOW * 10), "only the early one overtakes them");
}

#[tokio::test(start_paused = true)]
async fn the_backoff_grows_while_requests_are_rejected() {
    let (pace, started) = (Pace::new(0, 0), Instant::now());
    for _ in 0..3 {
        pace.state().note(true, Instant::now());
        pace.state().note(true, Instant::now());
        pace.enter(Endpoint::Read).await;
    }
    assert_eq!(started.elapsed(), PAUSE_MIN * 7);
    pace.state().note(false, Instant::now());
    pace.enter(Endpoint::Read).await;
    assert_eq!(started.elapsed(), PAUSE_MIN * 7);
    pace.state().note(true, Instant::now());
    pace.state().note(false, Instant::now());
    pace.enter(Endpoint::Read).await;
    assert_eq!(started.elapsed(), PAUSE_MIN * 8, "the second response is to an earlier request");
}

/// Returns the time for which the buyer has waited here.
async fn pay(pace: &Pace, latencies_ms: [u64; 3]) -> Duration {
    let mut waited = Duration::ZERO;
    for (step, ms) in PAYMENT.into_iter().zip(latencies_ms) {
        let (begun, request) = (Instant::now(), pace.enter(step).await);
        if step != Endpoint::Capture {
            waited += begun.elapsed();
        }
        sleep(Duration::from_millis(ms)).await;
        request.finish(false);
    }
    waited
}

#[tokio::test(start_paused = true)]
async fn the_reported_rate_follows_the_latency_and_buyers_hardly_wait_at_it() {
    let pace = Pace::new(25, 100).live().shared();
    pace.divide_by(1);
    for (latencies_ms, rate) in [([300, 1_500, 800], 19), ([600, 3_000, 1_600], 9), ([10, 10, 10], 20)] {
        let buyer = async |number: u32| {
            sleep(Duration::from_secs(1) * number / rate).await;
            pay(&pace, latencies_ms).await
        };
        let waits = futures_util::future::join_all((0..30 * rate).map(buyer)).await;
        assert!(waits.iter().all(|wait| wait.as_millis() < 100), "{waits:?}");
        assert_eq!(pace.payments_per_s(), rate);
    }
}

#[tokio::test(start_paused = true)]
async fn a_rate_just_below_a_whole_number_is_rounded_up_until_captures_are_late() {
    let pace = Pace::new(25, 100).live();
    futures_util::future::join_all((0..20).map(|_| pay(&pace, [300, 1_550, 800]))).await;
    let _open = futures_util::future::join_all((0..50).map(|_| pace.enter(Endpoint::Confirm))).await;
    let _capture = pace.wait(Endpoint::Capture);
    assert_eq!(pace.payments_per_s(), 19, "50 places allow 18.9");
    sleep(CAPTURE_YIELD_MAX * 2 / 3).await;
    assert_eq!(pace.payments_per_s(), 18);
}

#[tokio::test(start_paused = true)]
async fn requests_that_waited_for_places_still_keep_to_their_endpoints_rate() {
    let pace = Pace::new(25, 100).live();
    let open = futures_util::future::join_all((0..50).map(|_| pace.enter(Endpoint::Confirm))).await;
    let creates = futures_util::future::join_all((0..26).map(async |_| pace.enter(Endpoint::Create).await.sent));
    let (sent, ()) = tokio::join!(creates, async {
        sleep(3 * WINDOW).await;
        drop(open);
    });
    assert_eq!(sent[25] - sent[0], WINDOW);
}

#[tokio::test(start_paused = true)]
async fn a_rejection_leaves_places_to_other_clients_for_a_while() {
    let pace = Pace::new(25, 100).live();
    pace.enter(Endpoint::Read).await.finish(true);
    assert_eq!(
        [0, 1, 2, 3].map(|later| pace.state().places(Instant::now() + CEDED_INTERVAL * later)),
        [48, 49, 50, 50]
    );
}
