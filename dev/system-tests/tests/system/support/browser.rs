//! A headless Chromium that tests use like a person: by labels, words on buttons, and keys.
//!
//! Every method waits for the element that it needs, because pages load and update by themselves. An element that is
//! used twice is looked up twice, because an update may have replaced it meanwhile.

use std::path::Path;
use std::str::FromStr;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use fantoccini::elements::Element;
use fantoccini::error::CmdError;
use fantoccini::wd::WebDriverCompatibleCommand;
use fantoccini::{Client, ClientBuilder, Locator};
use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use hyper::Method;
use hyper_util::client::legacy::connect::HttpConnector;
use reqwest::Url;
use serde_json::{Value, json};

use super::{WAIT, program};

/// Timeout for a page to show something.
const TIMEOUT: Duration = Duration::from_secs(30);
const LOOK_INTERVAL: Duration = Duration::from_millis(50);
const STARTS_MAX: usize = 5;

/// The driver's process, which opens browsers.
pub struct Driver {
    url: String,
    /// Whether its browsers are the full Chromium. The headless shell takes less CPU time, but has no
    /// background tabs and no back/forward cache.
    pub is_full: bool,
    _process: Guarded,
}

/// The properties of a visitor's device.
#[derive(Debug, Clone, Copy)]
pub struct Device {
    pub width: u32,
    pub height: u32,
    pub phone: bool,
    pub dark: bool,
    pub scripts: bool,
}

pub const DESK: Device = Device { width: 1280, height: 900, phone: false, dark: false, scripts: true };
pub const PHONE: Device = Device { width: 360, height: 740, phone: true, ..DESK };
pub const DARK: Device = Device { dark: true, ..DESK };
pub const NO_SCRIPTS: Device = Device { scripts: false, ..DESK };

/// One browser with a separate profile, on one site.
pub struct Browser {
    client: Client,
    site: String,
    is_full: bool,
}

impl Driver {
    pub async fn start(dir: &Path) -> Driver {
        let driver = tools::find("chromedriver", &program()).expect("the test tools");
        let log = dir.join("chromedriver.log");
        // The driver picks a port for one family of addresses. If the port is taken for the other, it ends, and another
        // driver starts.
        for _ in 0..STARTS_MAX {
            let mut process =
                Guarded::start(&program(), &driver, ["--port=0"], &[], &log).expect("chromedriver starts");
            if let Ok(line) = process.wait_for_line("started successfully on port ", WAIT).await {
                let port = line.rsplit(' ').next().expect("a port").trim_end_matches('.');
                return Driver { url: format!("http://127.0.0.1:{port}"), is_full: false, _process: process };
            }
        }
        panic!("chromedriver does not start: {}", std::fs::read_to_string(log).unwrap_or_default());
    }

    /// Opens a fresh browser at `site`.
    pub async fn open(&self, site: &str, device: Device) -> Browser {
        self.open_with(site, device, &[]).await
    }

    /// Opens a fresh browser with further flags of Chromium.
    pub async fn open_with(&self, site: &str, device: Device, flags: &[&str]) -> Browser {
        let size = format!("--window-size={},{}", device.width, device.height);
        let shell = tools::find("chromium-headless-shell", &program()).ok().filter(|_| !self.is_full);
        let mut options = json!({
            "binary": shell.unwrap_or_else(|| tools::find("chromium", &program()).expect("the test tools")),
            "args": ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--hide-scrollbars",
                     "--disable-background-networking", "--no-first-run", "--lang=en-GB", "--accept-lang=en-GB", size],
        });
        // A browser exits when this pipe closes. The driver's signal would reach only Debian's wrapper script.
        let flags = flags.iter().chain(&["--remote-debugging-pipe"]);
        options["args"].as_array_mut().expect("a list").extend(flags.map(|flag| json!(flag)));
        let mut capabilities = fantoccini::wd::Capabilities::new();
        capabilities.insert("goog:chromeOptions".into(), options);
        capabilities.insert("timeouts".into(), json!({ "script": WAIT.as_secs() * 1_000 }));
        let client = ClientBuilder::new(HttpConnector::new())
            .capabilities(capabilities)
            .connect(&self.url)
            .await
            .expect("a browser opens");
        let browser = Browser { client, site: site.trim_end_matches('/').to_string(), is_full: self.is_full };
        browser.pretend(device).await;
        browser
    }
}

/// A command of Chromium's own protocol.
#[derive(Debug)]
struct Chromium {
    command: &'static str,
    parameters: Value,
}

impl WebDriverCompatibleCommand for Chromium {
    fn endpoint(&self, base: &Url, session: Option<&str>) -> Result<Url, <Url as FromStr>::Err> {
        base.join(&format!("session/{}/goog/cdp/execute", session.unwrap_or_default()))
    }

    fn method_and_body(&self, _: &Url) -> (Method, Option<String>) {
        let body = json!({ "cmd": self.command, "params": self.parameters });
        (Method::POST, Some(body.to_string()))
    }
}

impl Browser {
    /// Makes the browser behave as this device, from the next page on.
    pub async fn pretend(&self, device: Device) {
        let scheme = if device.dark { "dark" } else { "light" };
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        self.tell("Emulation.setEmulatedMedia", media).await;
        let scale = if device.phone { 2 } else { 1 };
        let screen = json!({ "width": device.width, "height": device.height, "deviceScaleFactor": scale, "mobile": device.phone });
        self.tell("Emulation.setDeviceMetricsOverride", screen).await;
        if !device.scripts {
            self.tell("Emulation.setScriptExecutionDisabled", json!({ "value": true })).await;
        }
    }

    /// Sends a command of Chromium's own protocol.
    pub async fn tell(&self, command: &'static str, parameters: Value) {
        self.client.issue_cmd(Chromium { command, parameters }).await.expect(command);
    }

    /// Opens a second tab of the same browser, and uses it from now on.
    pub async fn second_tab(&self, device: Device) {
        assert!(self.is_full, "only the full browser has background tabs");
        let tab = self.client.new_window(true).await.expect("a tab");
        self.client.switch_to_window(tab.handle).await.expect("the tab");
        self.pretend(device).await;
    }

    /// Waits for the tab that the page opens, and uses it from now on.
    pub async fn opened_tab(&self) {
        let (opener, started) = (self.client.window().await.expect("a tab"), Instant::now());
        loop {
            if let Some(tab) = self.client.windows().await.expect("tabs").into_iter().find(|tab| *tab != opener) {
                return self.client.switch_to_window(tab).await.expect("the tab");
            }
            assert!(started.elapsed() < WAIT, "no tab opens");
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Uses the first tab again.
    pub async fn first_tab(&self) {
        let first = self.client.windows().await.expect("tabs").remove(0);
        self.client.switch_to_window(first).await.expect("the tab");
    }

    /// Goes to a path of the site.
    pub async fn go(&self, path: &str) {
        self.client.goto(&format!("{}{path}", self.site)).await.expect(path);
    }

    /// Leaves the site, and deletes its cookies. A live page that lost its session would go to the sign-in page, and
    /// interrupt the next navigation.
    pub async fn forget_visitor(&self) {
        self.client.goto("about:blank").await.expect("an empty page");
        self.tell("Network.clearBrowserCookies", json!({})).await;
    }

    /// Continues at another node of the same cluster. Cookies belong to the host, so the session stays.
    pub fn at(&mut self, site: &str) {
        self.site = site.trim_end_matches('/').to_string();
    }

    pub async fn reload(&self) {
        self.client.refresh().await.expect("reloads");
    }

    /// Returns the path of the page, with its query.
    pub async fn path(&self) -> String {
        let url = self.client.current_url().await.expect("a URL");
        url.query().map_or(url.path().to_string(), |query| format!("{}?{query}", url.path()))
    }

    pub async fn wait_for_path(&self, wanted: impl Fn(&str) -> bool, what: &str) -> String {
        let started = Instant::now();
        loop {
            let path = self.path().await;
            if wanted(&path) {
                return path;
            }
            if started.elapsed() > TIMEOUT {
                panic!("waited for {what}, still at {path}:\n{}", self.words().await);
            }
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Returns all readable text of the page.
    pub async fn words(&self) -> String {
        match self.client.find(Locator::Css("body")).await {
            Ok(body) => body.text().await.unwrap_or_default(),
            Err(_) => String::new(),
        }
    }

    /// Waits until the page contains `words`.
    pub async fn wait_for(&self, words: &str) {
        self.wait_until(words, |output| output.contains(words)).await;
    }

    pub async fn wait_until(&self, what: &str, reached: impl Fn(&str) -> bool) {
        let started = Instant::now();
        loop {
            let output = self.words().await;
            if reached(&output) {
                return;
            }
            assert!(started.elapsed() < TIMEOUT, "waited for {what:?} at {}:\n{output}", self.path().await);
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Waits until the page shows that the visitor is signed in. On a phone, the sign-out is in a menu.
    pub async fn wait_until_signed_in(&self) {
        let started = Instant::now();
        while !self.has("form[action='/auth/signout']").await {
            assert!(started.elapsed() < TIMEOUT, "not signed in at {}:\n{}", self.path().await, self.words().await);
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    pub async fn says(&self, words: &str) -> bool {
        self.words().await.contains(words)
    }

    /// Waits for a visible element.
    pub async fn find(&self, search: Locator<'_>) -> Element {
        let started = Instant::now();
        loop {
            let found = self.client.find_all(search).await.unwrap_or_default();
            for element in found {
                if element.is_displayed().await.unwrap_or(false) {
                    return element;
                }
            }
            if started.elapsed() > TIMEOUT {
                panic!("no {search:?} at {}:\n{}", self.path().await, self.words().await);
            }
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    pub async fn css(&self, selector: &str) -> Element {
        self.find(Locator::Css(selector)).await
    }

    pub async fn has(&self, selector: &str) -> bool {
        !self.client.find_all(Locator::Css(selector)).await.unwrap_or_default().is_empty()
    }

    /// Returns whether the middle of an element is on the screen, with nothing in front of it.
    pub async fn is_uncovered(&self, selector: &str) -> bool {
        let script = format!(
            "const it = document.querySelector({}), box = it.getClientRects()[0]; \
             return it.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2))",
            json!(selector)
        );
        self.run(&script).await == true
    }

    /// Presses the button, or follows the link, with this name.
    pub async fn press(&self, name: &str) {
        let search = format!(
            "//button[normalize-space()='{name}'] | //a[normalize-space()='{name}'] | //summary[normalize-space()='{name}'] \
             | //a[.//*[normalize-space()='{name}']] | //*[@aria-label='{name}']"
        );
        self.click_on(Locator::XPath(&search)).await;
    }

    /// Clicks the first visible element that matches a selector.
    pub async fn click(&self, selector: &str) {
        self.click_on(Locator::Css(selector)).await;
    }

    async fn click_on(&self, search: Locator<'_>) {
        let started = Instant::now();
        loop {
            let element = self.find(search).await;
            match element.click().await {
                Ok(()) => return,
                // The element was replaced, or another one covered it, between the search and the click.
                Err(error) => assert!(started.elapsed() < TIMEOUT, "{search:?}: {error}"),
            }
            // The driver scrolls an element only to the edge of the screen, where a pinned button may cover it.
            let _ = self.client.execute("arguments[0].scrollIntoView({ block: 'center' })", vec![json!(element)]).await;
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Returns the field with this label.
    pub async fn field(&self, label: &str) -> Element {
        let search = format!(
            "//*[@id=//label[starts-with(normalize-space(), '{label}')]/@for] | //label[starts-with(normalize-space(), '{label}')]//input"
        );
        self.find(Locator::XPath(&search)).await
    }

    /// Types into the field with this label, and replaces its text.
    pub async fn fill(&self, label: &str, text: &str) {
        let field = self.field(label).await;
        field.clear().await.expect(label);
        field.send_keys(text).await.expect(label);
    }

    /// Presses keys in the focused element.
    pub async fn keys(&self, keys: &str) {
        let focus = self.client.active_element().await.expect("a focus");
        focus.send_keys(keys).await.expect("keys");
    }

    /// Presses Tab until the element with this name has the focus. Fails when the page has no more elements.
    pub async fn tab_to(&self, name: &str) {
        const STOPS_MAX: usize = 80;
        for _ in 0..STOPS_MAX {
            self.keys("\u{e004}").await;
            let script = "const e = document.activeElement; const l = e.labels && e.labels[0]; \
                          return (l ? l.innerText : (e.getAttribute('aria-label') || e.innerText || '')).trim()";
            let focused = self.run(script).await;
            if focused.as_str().is_some_and(|focused| focused.starts_with(name)) {
                return;
            }
        }
        panic!("Tab never came to {name:?} at {}:\n{}", self.path().await, self.words().await);
    }

    /// Runs a script in the page.
    pub async fn run(&self, script: &str) -> Value {
        self.client.execute(script, Vec::new()).await.expect("the script runs")
    }

    /// Waits until a script in the page returns true.
    pub async fn wait_for_script(&self, script: &str) {
        let started = Instant::now();
        while self.run(script).await != true {
            assert!(started.elapsed() < WAIT, "{script} at {}:\n{}", self.path().await, self.words().await);
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Returns a picture of the whole page, as PNG.
    pub async fn picture(&self) -> Result<Vec<u8>, CmdError> {
        let shot = self
            .client
            .issue_cmd(Chromium {
                command: "Page.captureScreenshot",
                parameters: json!({ "format": "png", "captureBeyondViewport": true }),
            })
            .await?;
        let text = shot["data"].as_str().unwrap_or_default();
        Ok(STANDARD.decode(text).expect("base64"))
    }

    /// Returns the violations that axe-core finds on this page, one line each. They concern visitors who cannot see it,
    /// or who use no mouse.
    pub async fn violations(&self) -> Vec<String> {
        let axe =
            std::fs::read_to_string(tools::find("axe.min.js", &program()).expect("the test tools")).expect("text");
        self.client.execute(&axe, Vec::new()).await.expect("axe-core loads");
        let script = "const done = arguments[arguments.length - 1]; \
                      const tags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice']; \
                      axe.run(document, { runOnly: { type: 'tag', values: tags } }).then(found => done(found.violations.flatMap( \
                        rule => rule.nodes.map(node => rule.id + ': ' + node.target.join(' ') + ': ' + node.failureSummary)))) \
                      .catch(error => done(['axe: ' + error]))";
        let found = self.client.execute_async(script, Vec::new()).await.expect("axe-core runs");
        let lines = found.as_array().expect("a list");
        lines.iter().map(|line| line.as_str().unwrap_or_default().replace('\n', " ")).collect()
    }

    pub async fn close(self) {
        // The driver ends the browser in any case.
        let _ = self.client.close().await;
    }
}
