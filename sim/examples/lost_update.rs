//! A workload with its own invariant: editors change one text at the same time, and no edit is lost.
//!
//! Each editor reads the description of a draft, adds a word, and writes it back under `If-Match`. In the end, the
//! description must have each acknowledged word once, whatever has crashed in between.
//!
//! The program has all commands of the simulator: `cargo sim-example lost_update -- swarm --seeds 50`.

#[cfg(madsim)]
pub mod editors {
    use std::sync::OnceLock;

    use holdfast_sim::clients::workload::{come_back, pause, sign_up};
    use holdfast_sim::workload::serde_json::{Value, json};
    use holdfast_sim::workload::{BoxFuture, Client, Evidence, Request, Workload};

    const EMAIL: &str = "editor@example.com";
    /// The mean pause between two edits of one editor, in milliseconds.
    const PAUSE_MS: u64 = 100;
    const UNAUTHORIZED: u16 = 401;

    /// Three editors of one draft.
    pub struct Editors {
        /// Whether a write names the version that its editor has read. Without that, the check fails.
        pub uses_versions: bool,
        /// The path of the draft.
        pub draft: OnceLock<String>,
    }

    impl Editors {
        /// Returns the draft, and signs in first if the client has no session.
        async fn read(&self, editor: &mut Client) -> Option<Value> {
            let path = self.draft.get()?.clone();
            let request = Request::Other { method: "GET", path, headers: Vec::new(), body: Value::Null };
            let (response, draft) = editor.call(request).await?;
            if response.status != 200 {
                come_back(editor, EMAIL).await;
                return None;
            }
            Some(draft)
        }

        async fn add(&self, editor: &mut Client, word: &str) -> Option<()> {
            let draft = self.read(editor).await?;
            let body = json!({"description": format!("{} {word}", draft["description"].as_str()?)});
            let version = ("if-match".to_string(), format!("\"{}\"", draft["version"]));
            let headers = if self.uses_versions { vec![version] } else { Vec::new() };
            let path = self.draft.get()?.clone();
            let (response, _) = editor.call(Request::Other { method: "PATCH", path, headers, body }).await?;
            if response.status == UNAUTHORIZED {
                come_back(editor, EMAIL).await;
            }
            Some(())
        }
    }

    impl Workload for Editors {
        fn name(&self) -> &'static str {
            "lost update"
        }

        fn clients(&self) -> u32 {
            3
        }

        fn setup<'a>(&'a self, editor: &'a mut Client) -> BoxFuture<'a, Option<()>> {
            Box::pin(async {
                sign_up(editor, EMAIL).await.then_some(())?;
                let body = json!({
                    "name": "A draft",
                    "description": "Words:",
                    "venue": "New Hall",
                    "timeZone": "Europe/Berlin",
                    "startsAt": "2030-06-01T19:00:00Z",
                    "currency": "USD",
                });
                let request = Request::Other { method: "POST", path: "/api/shows".into(), headers: Vec::new(), body };
                let id = editor.succeed(request).await?.id?;
                self.draft.get_or_init(|| format!("/api/shows/{id}"));
                Some(())
            })
        }

        fn run(&self, mut editor: Client, position: u32) -> BoxFuture<'_, ()> {
            Box::pin(async move {
                let mut edits = 0;
                while !editor.is_closing() {
                    pause(&mut editor, PAUSE_MS).await;
                    edits += 1;
                    self.add(&mut editor, &format!("w{position}x{edits}")).await;
                }
            })
        }

        fn check<'a>(&'a self, mut reader: Client, evidence: &'a Evidence) -> BoxFuture<'a, Vec<String>> {
            Box::pin(async move {
                reader.call(Request::SignIn { email: EMAIL.into() }).await;
                let Some(draft) = self.read(&mut reader).await else { return Vec::new() };
                let words: Vec<&str> = draft["description"].as_str().unwrap_or_default().split(' ').collect();
                // The evidence leaves out the calls that a restore has undone.
                let acknowledged = evidence.answered().filter_map(|(call, response)| match &call.request {
                    Request::Other { method: "PATCH", body, .. } if response.status == 200 => {
                        body["description"].as_str()?.rsplit(' ').next()
                    }
                    _ => None,
                });
                let counted = acknowledged.map(|word| (word, words.iter().filter(|own| **own == word).count()));
                let wrong = counted.filter(|(_, times)| *times != 1);
                wrong
                    .map(|(word, times)| format!("the edit {word} was acknowledged, and is there {times} times"))
                    .collect()
            })
        }
    }
}

#[cfg(madsim)]
fn main() -> std::process::ExitCode {
    use std::sync::{Arc, OnceLock};

    holdfast_sim::cli::main(|| vec![Arc::new(editors::Editors { uses_versions: true, draft: OnceLock::new() })])
}

/// The simulator exists only under `--cfg madsim`, which `cargo sim-example` passes.
#[cfg(not(madsim))]
fn main() {
    eprintln!("run it with: cargo sim-example lost_update -- --help");
}
