//! A shop in memory that runs the lines of a script.

use std::collections::BTreeMap;
use std::io::Cursor;
use std::time::Duration;

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Service;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::PASSWORD;
use holdfast_testkit::people::Person;
use holdfast_testkit::world::{World, service_key, settings};
use holdfast_testkit::{clock, network};
use serde_json::Value;

use super::script::{self, Line, Part, filled};
use crate::browser::{Browser, WholeForm};
use crate::shop::bank_transfers::verify;

/// The number of times that one request repeats a text.
const REPEATS_MAX: u32 = 1_000;
const CONSTANTS: [(&str, &str); 3] = [
    ("password", PASSWORD),
    ("place", r#""venue":"Town Hall","timeZone":"UTC","currency":"EUR""#),
    ("answers", r#"[{"questionId":"name","value":"Fan"},{"questionId":"meal","value":"Fish"}]"#),
];

pub struct Shop {
    pub world: World,
    browsers: BTreeMap<String, Browser>,
    services: BTreeMap<&'static str, ServiceKey>,
    variables: BTreeMap<String, String>,
    runs: u64,
}

impl Shop {
    /// Starts a shop, and runs the part `start`.
    pub async fn start() -> Shop {
        let world = World::fresh().await;
        let operator = Browser::signed_in_at(&world.url, &Person::operator(&world).await.email).await;
        let (buyer, mut client) = Browser::with_client_at(&world.url).await;
        verify(&world, &mut client).await;
        let notifications = ServiceKey::from_seed(Service::Notifications, &[8; 32]);
        world.as_system(notifications.register()).await;
        let mut shop = Shop {
            world,
            browsers: [("operator".into(), operator), ("buyer".into(), buyer)].into(),
            services: [("payments", service_key()), ("notifications", notifications)].into(),
            variables: CONSTANTS.map(|(name, value)| (name.into(), value.into())).into(),
            runs: 0,
        };
        shop.begin_run();
        let mut failures = Vec::new();
        for line in script::lines_of("start") {
            failures.extend(shop.run(&line).await.err());
        }
        assert!(failures.is_empty(), "{}", failures.join("\n"));
        shop
    }

    /// Moves all browsers to a new server, which has cached nothing.
    pub fn empty_caches(&mut self) {
        self.world.url = self.world.with(settings());
        self.browsers.values_mut().for_each(|browser| browser.url.clone_from(&self.world.url));
    }

    /// Gives `$n`, `$word` and `$day` new values.
    pub fn begin_run(&mut self) {
        const HOUR_MS: u64 = 3_600_000;
        self.runs += 1;
        let word = format!("{:05}", self.runs).bytes().map(|digit| char::from(digit - b'0' + b'a')).collect();
        let day = rfc3339((clock::now_ms() / HOUR_MS + 30 * 24 + 6 * self.runs) * HOUR_MS).as_str().into();
        self.variables.extend([("n".into(), self.runs.to_string()), ("word".into(), word), ("day".into(), day)]);
    }

    /// Runs a part `count` times, or repeats its texts as often.
    pub async fn grow(&mut self, part: &Part, count: u32) {
        let step = if part.lines[0].contains('<') { REPEATS_MAX } else { 1 };
        for done in (0..count).step_by(step as usize) {
            self.begin_run();
            for line in &part.lines {
                let line = self.repeated(line, step.min(count - done));
                self.run(&line).await.unwrap_or_else(|failure| panic!("{failure}"));
            }
        }
    }

    fn repeated(&mut self, line: &str, count: u32) -> String {
        let [before, text, after] = line.split(['<', '>']).collect::<Vec<_>>()[..] else { return line.into() };
        let next = |_| {
            self.begin_run();
            filled(text, &self.variables).unwrap()
        };
        let texts: Vec<_> = (0..count).map(next).collect();
        [before, &texts.join(if text.starts_with('{') { "," } else { "" }), after].concat()
    }

    /// Runs a line, and returns the size of the response in bytes.
    pub async fn run(&mut self, text: &str) -> Result<usize, String> {
        if let Some(seconds) = text.strip_prefix("wait ") {
            clock::advance(Duration::from_secs(seconds.parse().unwrap())).await;
            return Ok(0);
        }
        self.request(&Line::of(text)).await.map_err(|failure| format!("{text:.150}: {failure}"))
    }

    async fn request(&mut self, line: &Line<'_>) -> Result<usize, String> {
        let (mut status, mut location, mut text) = self.send(line).await?;
        // An import takes several requests.
        while line.path.ends_with("/issue/file") && status == 200 && !text.contains("\"left\":0") {
            (status, location, text) = self.send(line).await?;
        }
        let redirects = line.method == "FORM" || line.results == "303";
        let has_rejected_rows = line.path.ends_with("/bulk") && text.contains("\"message\"");
        if has_rejected_rows || if redirects { status != 303 } else { status >= 300 } {
            let shown = text.split_once("<main").map_or(&*text, |(_, main)| main);
            return Err(format!("{status} {location} {shown:.400}"));
        }
        for (name, source) in line.results.split(' ').filter_map(|result| result.split_once('=')) {
            let value = match text.parse::<Value>().unwrap_or_default().pointer(source) {
                _ if source == "location" => location.clone(),
                Some(value) => value.as_str().map_or_else(|| value.to_string(), String::from),
                None => return Err(format!("no {source} in {text:.600}")),
            };
            self.variables.insert(name.into(), value);
        }
        Ok(text.len())
    }

    /// Returns the status, the location and the text of the response.
    async fn send(&mut self, line: &Line<'_>) -> Result<(u16, String, String), String> {
        let path = filled(line.path.split('#').next().unwrap(), &self.variables)?;
        let body = filled(line.body, &self.variables)?;
        let browser = self.browsers.entry(line.who.into()).or_insert_with(|| Browser::at(&self.world.url));
        if line.method == "FORM" {
            let typed: Vec<_> = body.split('&').filter_map(|field| field.split_once('=')).collect();
            let mut page = browser.get(&path).await;
            if page.status == 200 {
                page = WholeForm::of(&page, typed[0].0).send(browser, &typed).await;
            }
            return Ok((page.status, page.location, page.html));
        }
        let mut request = network::HTTP.request(line.method.parse().unwrap(), format!("{}{path}", browser.url));
        request = match &*body {
            "" => request,
            "@picture" => request.header("content-type", "image/png").body(picture()),
            _ => request.header("content-type", "application/json").body(body),
        };
        if let Some(key) = self.services.get(line.who) {
            request = request.bearer_auth(key.token("holdfast", clock::now_s()));
        }
        let response = browser.fetch(request).await;
        let header = |name: &str| response.headers().get(name).map_or("", |it| it.to_str().unwrap()).to_string();
        let (status, location) = (response.status().as_u16(), header("location"));
        let is_endless = header("content-type") == "text/event-stream";
        Ok((status, location, if is_endless { String::new() } else { response.text().await.unwrap() }))
    }
}

fn picture() -> Vec<u8> {
    let mut png = Cursor::new(Vec::new());
    image::RgbImage::new(160, 160).write_to(&mut png, image::ImageFormat::Png).unwrap();
    png.into_inner()
}
