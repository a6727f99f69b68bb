//! A browser without JavaScript, for the tests of the pages.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Roles;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::network;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use reqwest::cookie::{CookieStore, Jar};
use serde_json::json;

/// A page, read whole.
pub struct Page {
    pub status: u16,
    pub location: String,
    pub headers: reqwest::header::HeaderMap,
    pub html: String,
}

impl Page {
    #[track_caller]
    pub fn is(self, status: u16) -> Page {
        assert_eq!(self.status, status, "{}\n{}", self.location, self.html);
        self
    }

    #[track_caller]
    pub fn has(self, text: &str) -> Page {
        assert!(self.html.contains(text), "no {text:?} in\n{}", self.html);
        self
    }

    #[track_caller]
    pub fn has_not(self, text: &str) -> Page {
        assert!(!self.html.contains(text), "{text:?} in\n{}", self.html);
        self
    }

    /// Returns the text between the first `before` and the next quote.
    #[track_caller]
    pub fn after(&self, before: &str) -> String {
        let (_, rest) = self.html.split_once(before).unwrap_or_else(|| panic!("no {before:?} in\n{}", self.html));
        rest.split('"').next().unwrap().replace("&#38;", "&")
    }

    /// Returns the hidden fields and the chosen offer of the form that posts to `action`.
    #[track_caller]
    pub fn form(&self, action: &str) -> BTreeMap<String, String> {
        let start = self.html.find(&format!("action=\"{action}\"")).unwrap_or_else(|| {
            panic!("no form for {action} in\n{}", self.html);
        });
        let form = self.html[start..].split("</form>").next().unwrap();
        let attribute = |tag: &str, name: &str| {
            let from = tag.find(&format!("{name}=\""))? + name.len() + 2;
            Some(tag[from..].split('"').next().unwrap().replace("&#34;", "\"").replace("&#38;", "&"))
        };
        let is_offer =
            |tag: &str| (tag.contains(" data-total=") && tag.contains(" checked>")) || tag.contains("type=\"number\"");
        let is_given = |tag: &&str| tag.contains("type=\"hidden\"") || tag.contains(" readonly") || is_offer(tag);
        let given = form.split('<').filter(|tag| tag.starts_with("input")).filter(is_given);
        given.filter_map(|tag| Some((attribute(tag, "name")?, attribute(tag, "value")?))).collect()
    }
}

/// A form with all the fields that a browser would send.
#[derive(Clone)]
pub struct WholeForm {
    action: String,
    fields: Vec<(String, String)>,
}

impl WholeForm {
    /// Reads the first form of a page that has this field.
    #[track_caller]
    pub fn of(page: &Page, field: &str) -> WholeForm {
        let text = |html: &str| {
            let entities = [("&#34;", "\""), ("&#39;", "'"), ("&#60;", "<"), ("&#62;", ">"), ("&#38;", "&")];
            entities.iter().fold(html.to_string(), |text, (entity, character)| text.replace(entity, character))
        };
        let attribute =
            |tag: &str, name: &str| Some(text(tag.split_once(&format!(" {name}=\""))?.1.split('"').next()?));
        let mut forms = page.html.split("<form").skip(1).filter_map(|rest| rest.split("</form>").next());
        let form = forms.find(|form| form.contains(&format!(" name=\"{field}\"")));
        let form = form.unwrap_or_else(|| panic!("no form with {field} in\n{}", page.html));
        let (mut fields, mut is_first_option) = (Vec::<(String, String)>::new(), false);
        for (tag, content) in form.split('<').filter_map(|part| part.split_once('>')) {
            let (name, value) = (attribute(tag, "name").unwrap_or_default(), attribute(tag, "value"));
            let is_box = tag.contains("type=\"checkbox\"") || tag.contains("type=\"radio\"");
            match tag.split(' ').next() {
                Some("input") if !is_box || tag.contains(" checked") => fields.push((name, value.unwrap_or_default())),
                Some("textarea") => fields.push((name, text(content).replace('\n', "\r\n"))),
                Some("select") => {
                    fields.push((name, String::new()));
                    is_first_option = true;
                }
                Some("option") if std::mem::take(&mut is_first_option) || tag.contains(" selected") => {
                    fields.last_mut().unwrap().1 = value.unwrap_or_else(|| text(content));
                }
                _ => {}
            }
        }
        WholeForm { action: attribute(form, "action").unwrap(), fields }
    }

    pub fn value(&self, field: &str) -> &str {
        self.fields.iter().find(|(name, _)| name == field).map_or("", |(_, value)| value)
    }

    /// Sends the form with these fields changed.
    pub async fn send(&self, browser: &Browser, typed: &[(&str, &str)]) -> Page {
        let mut fields: Vec<_> = self.fields.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        for &(name, value) in typed {
            match fields.iter().position(|(other, _)| *other == name) {
                Some(at) => fields[at].1 = value,
                None => fields.push((name, value)),
            }
        }
        browser.post_once(&self.action, &fields).await
    }
}

/// A browser without JavaScript: keeps cookies, follows nothing by itself.
pub struct Browser {
    pub url: String,
    cookies: Arc<Jar>,
}

impl Browser {
    pub fn at(url: &str) -> Browser {
        Browser { url: url.into(), cookies: Arc::default() }
    }

    /// Returns a client of the same user for another server.
    pub fn at_another(&self, url: &str) -> Browser {
        Browser { url: url.into(), cookies: self.cookies.clone() }
    }

    pub fn new() -> Browser {
        Browser::at(SHARED_URL)
    }

    /// Creates a user with the sign-up form.
    pub async fn signed_up() -> (Browser, String) {
        Browser::signed_up_at(SHARED_URL).await
    }

    /// Creates a user with the sign-up form of another server.
    pub async fn signed_up_at(url: &str) -> (Browser, String) {
        let browser = Browser::at(url);
        let email = new_email();
        let fields = [("email", email.as_str()), ("password", PASSWORD)];
        browser.submit("/auth/signup", "/auth/signup", &fields).await.is(303);
        (browser, email)
    }

    /// Creates a user with the sign-up form, and also signs them in to a client of the API.
    pub async fn with_client() -> (Browser, Client) {
        Browser::with_client_at(SHARED_URL).await
    }

    pub async fn with_client_at(url: &str) -> (Browser, Client) {
        let (browser, email) = Browser::signed_up_at(url).await;
        let mut client = Client::anonymous(url);
        client.post("/api/users/signin", json!({"email": email, "password": PASSWORD})).await.is(200);
        (browser, client)
    }

    /// Signs in to an account with the form.
    pub async fn signed_in_at(url: &str, email: &str) -> Browser {
        let browser = Browser::at(url);
        browser.submit("/auth/signin", "/auth/signin", &[("email", email), ("password", PASSWORD)]).await.is(303);
        browser
    }

    /// Sends a request with the cookies for its URL, and keeps those of the response.
    pub async fn fetch(&self, mut request: reqwest::RequestBuilder) -> reqwest::Response {
        let url = request.try_clone().expect("no stream").build().expect("a valid request").url().clone();
        if let Some(cookies) = self.cookies.cookies(&url) {
            request = request.header("cookie", cookies);
        }
        let response = network::send(request).await;
        self.cookies.set_cookies(&mut response.headers().get_all("set-cookie").iter(), &url);
        response
    }

    pub async fn send(&self, request: reqwest::RequestBuilder) -> Page {
        let response = self.fetch(request.header("accept", "text/html")).await;
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let location = headers.get("location").map_or("", |value| value.to_str().unwrap()).to_string();
        Page { status, location, headers, html: response.text().await.expect("the answer is whole") }
    }

    pub async fn get(&self, path: &str) -> Page {
        self.send(network::HTTP.get(format!("{}{path}", self.url))).await
    }

    /// Sends a form, and confirms the price if the page asks whether it is right.
    pub async fn file(&self, path: &str) -> Vec<u8> {
        self.fetch(network::HTTP.get(format!("{}{path}", self.url))).await.bytes().await.unwrap().into()
    }

    pub async fn post(&self, path: &str, fields: &[(&str, &str)]) -> Page {
        let page = self.post_once(path, fields).await;
        if !page.html.contains("id=\"say-price\"") {
            return page;
        }
        let typed: Vec<_> = fields.iter().copied().filter(|(name, _)| *name != "said").collect();
        self.answer(page, path, &typed).await
    }

    async fn post_once(&self, path: &str, fields: &[(&str, &str)]) -> Page {
        self.send(network::HTTP.post(format!("{}{path}", self.url)).form(fields)).await
    }

    /// Sends the form of `page` for `action` with the typed fields.
    pub async fn answer(&self, page: Page, action: &str, typed: &[(&str, &str)]) -> Page {
        self.post_once(action, &filled(&page.form(action), typed)).await
    }

    /// Opens a page, and returns its form that has this field.
    pub async fn open(&self, page: &str, field: &str) -> WholeForm {
        WholeForm::of(&self.get(page).await.is(200), field)
    }

    /// Submits like [`submit`](Browser::submit), and saves the form again when it asks whether a value is right.
    pub async fn submit_and_confirm(&self, page: &str, fields: &[(&str, &str)]) -> Page {
        let asked = self.submit(page, page, fields).await.is(400).has("If that is right, save again");
        WholeForm::of(&asked, "asked").send(self, &[]).await
    }

    /// Picks a file in the import's form and sends it.
    pub async fn upload(&self, page: &str, file: &[u8]) -> Page {
        self.upload_to(page, page, file).await
    }

    /// Picks a file in the form of `page` for `action` and sends it.
    pub async fn upload_to(&self, page: &str, action: &str, file: &[u8]) -> Page {
        let token = self.get(page).await.form(action)["csrf"].clone();
        let part = |head: &str, body: &[u8]| {
            [format!("--limit\r\nContent-Disposition: form-data; {head}\r\n\r\n").as_bytes(), body, b"\r\n"].concat()
        };
        let parts = [
            part("name=\"csrf\"", token.as_bytes()),
            part("name=\"file\"; filename=\"tickets\"", file),
            part("name=\"csv\"", b""),
            b"--limit--\r\n".to_vec(),
        ];
        let request = network::HTTP.post(format!("{}{action}", self.url)).body(parts.concat());
        self.send(request.header("content-type", "multipart/form-data; boundary=limit")).await
    }

    /// Opens a page, and presses its button with the offer that is chosen. Returns the order's path.
    pub async fn hold(&self, page: &str, action: &str) -> String {
        let path = page.split('?').next().unwrap();
        self.submit(page, &format!("{path}/{action}"), &[]).await.is(303).location
    }

    /// Opens a show's page, sets its first line to two tickets, and continues. Returns the order's path.
    pub async fn hold_two(&self, page: &str) -> String {
        let open = self.get(page).await;
        let first = format!("standard-{}", open.after("name=\"standard-"));
        self.answer(open, &format!("{page}/best"), &[(&first, "2")]).await.is(303).location
    }

    /// Creates an operator.
    pub async fn operator() -> Browser {
        let (browser, email) = Browser::signed_up().await;
        let found = Client::operator().await.get(&format!("/api/operator/users?q={email}")).await.is(200);
        let user = found.body[0]["id"].as_str().unwrap().parse().unwrap();
        let roles = Roles { seller: true, operator_read: true, operator_admin: true };
        World::shared().await.as_system(Command::SetRoles { user, roles }).await;
        let fields = [("email", email.as_str()), ("password", PASSWORD)];
        browser.submit("/auth/signin", "/auth/signin", &fields).await.is(303);
        browser
    }

    /// Opens `page`, fills in its form for `action` and sends it.
    pub async fn submit(&self, page: &str, action: &str, fields: &[(&str, &str)]) -> Page {
        self.post(action, &filled(&self.get(page).await.form(action), fields)).await
    }

    /// Submits like [`submit`](Browser::submit), but does not confirm a price that the page asks about.
    pub async fn submit_once(&self, page: &str, action: &str, fields: &[(&str, &str)]) -> Page {
        self.post_once(action, &filled(&self.get(page).await.form(action), fields)).await
    }
}

/// Returns the hidden fields together with the typed ones, which have priority.
pub fn filled<'a>(hidden: &'a BTreeMap<String, String>, typed: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
    let hidden = hidden.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    hidden.filter(|(name, _)| typed.iter().all(|(other, _)| other != name)).chain(typed.iter().copied()).collect()
}

/// A page with its icon, stylesheet and script, in bytes as they are sent: compressed.
pub const PAGE_BYTES_MAX: usize = 60_000;

/// Returns the number of bytes that a browser is sent for a page, without pictures and the font.
pub async fn sent_bytes(browser: &Browser, path: &str) -> usize {
    let page = browser.get(path).await.is(200);
    let mut bytes = 0;
    for link in page.html.split('"').filter(|text| text.starts_with("/assets/")).chain([path]) {
        let request = network::HTTP.get(format!("{}{link}", browser.url)).header("accept-encoding", "gzip");
        bytes += browser.fetch(request).await.error_for_status().unwrap().bytes().await.unwrap().len();
    }
    bytes
}

/// Creates another seller's ticket at 20 dollars.
pub async fn a_ticket(title: &str) -> String {
    Client::new().await.post("/api/tickets", json!({"title": title, "price": "20.00"})).await.is(201).id()
}
