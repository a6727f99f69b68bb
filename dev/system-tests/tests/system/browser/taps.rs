//! Counts the taps that a job takes. Pressing anything and entering a field are taps; typing is not.

use super::Storefront;
use crate::support::browser::{Browser, DESK, Device, PHONE};

/// The two screens at which every job is counted.
pub const SCREENS: [Device; 2] = [Device { width: 390, height: 844, ..PHONE }, DESK];

/// One visitor's way through a job.
pub struct Taps<'a> {
    browser: &'a Browser,
    count: usize,
}

impl<'a> Taps<'a> {
    /// Opens the front page, where jobs begin.
    pub async fn from_front_page(browser: &'a Browser) -> Taps<'a> {
        Taps::from_page(browser, "/").await
    }

    /// Opens the page of a link that the visitor was sent.
    pub async fn from_page(browser: &'a Browser, path: &str) -> Taps<'a> {
        browser.go(path).await;
        Taps { browser, count: 0 }
    }

    /// Presses the button or link with this name, and waits until the page shows `then`.
    pub async fn press(&mut self, name: &str, then: &str) {
        self.browser.press(name).await;
        self.count_and_wait(then).await;
    }

    /// Taps the element that matches a selector, and waits until the page shows `then`.
    pub async fn tap(&mut self, selector: &str, then: &str) {
        self.browser.click(selector).await;
        self.count_and_wait(then).await;
    }

    /// Enters the field with this label, and types into it.
    pub async fn fill(&mut self, label: &str, text: &str) {
        self.browser.fill(label, text).await;
        self.count += 1;
    }

    /// Sets the value of a picker, such as a date or a list, which takes one tap.
    pub async fn pick(&mut self, selector: &str, value: &str) {
        self.browser.css(selector).await;
        let (selector, value) = (serde_json::json!(selector), serde_json::json!(value));
        let script = format!(
            "const field = document.querySelector({selector}); field.value = {value}; \
             for (const kind of ['input', 'change']) field.dispatchEvent(new Event(kind, {{ bubbles: true }}))"
        );
        self.browser.run(&script).await;
        self.count += 1;
    }

    /// Picks a file, and waits until the page shows `then`.
    pub async fn upload(&mut self, selector: &str, file: &std::path::Path, then: &str) {
        self.browser.css(selector).await.send_keys(&file.to_string_lossy()).await.expect("a file is picked");
        self.count_and_wait(then).await;
    }

    /// Ends the job, which must have taken at most `taps_max` taps.
    pub fn assert_at_most(self, taps_max: usize) {
        assert!(self.count <= taps_max, "the job took {} taps, and may take {taps_max}", self.count);
    }

    async fn count_and_wait(&mut self, then: &str) {
        self.count += 1;
        self.browser.wait_for(then).await;
        let script = "return document.documentElement.scrollWidth - document.documentElement.clientWidth";
        assert_eq!(self.browser.run(script).await, 0, "{} is wider than the screen", self.browser.path().await);
    }
}

/// Sets the first line of a show's page to this many tickets, and continues to the checkout.
pub async fn choose(browser: &Browser, tickets: u32) {
    let mut taps = Taps { browser, count: 0 };
    taps.pick(".stepper input", &tickets.to_string()).await;
    taps.tap("#hold", "Time left to pay").await;
}

impl Storefront {
    /// Opens a browser in which the account with this address is signed in.
    pub(super) async fn signed_in(&self, device: Device, email: &str) -> Browser {
        let browser = self.visitor(device).await;
        super::sign_in(&browser, email).await;
        browser
    }
}
