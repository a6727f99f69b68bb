//! Checks the structure of the repository: imports between files, and the paths that documents name.
//! `docs/internals/ARCHITECTURE.md` also lists words that a directory must not contain.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::imports::Imports;

/// A rule: code under `folders` (comments aside) contains none of `words`, except in files whose path ends with one of
/// `except`.
struct Absence {
    name: &'static str,
    directories: &'static [&'static str],
    words: &'static [&'static str],
    except: &'static [&'static str],
}

const ABSENCES: &[Absence] = &[
    Absence {
        name: "the ledger reads no clock, draws no randomness, does no I/O and has no async",
        directories: &["ledger/src"],
        words: &[
            "std::time",
            "SystemTime",
            "Instant",
            "rand",
            "getrandom",
            "async",
            "tokio",
            "std::fs",
            "std::net",
            "std::thread",
            "std::io",
        ],
        except: &[],
    },
    Absence {
        name: "the ledger iterates nothing unordered and computes nothing in floats",
        directories: &["ledger/src"],
        words: &["HashMap", "HashSet", "f32", "f64"],
        // The bugs that the simulator plants iterate one on purpose.
        except: &["ledger/src/planted.rs"],
    },
    Absence {
        name: "the parsers of user input have no clock, no network and no files",
        directories: &["lib/intake/src"],
        words: &["std::time", "SystemTime", "Instant", "now", "std::fs", "std::net", "async", "tokio"],
        except: &[],
    },
    Absence {
        name: "openraft is named in raft/ alone",
        directories: &[
            "ledger/src",
            "lib/intake/src",
            "events/src",
            "services/src",
            "api/src",
            "api/model/src",
            "web/src",
            "cli/src",
            "sim/src",
        ],
        words: &["openraft"],
        except: &[],
    },
    Absence {
        name: "RocksDB is named in raft/ alone",
        directories: &[
            "ledger/src",
            "lib/intake/src",
            "events/src",
            "services/src",
            "api/src",
            "api/model/src",
            "web/src",
            "cli/src",
            "sim/src",
        ],
        words: &["rocksdb"],
        except: &[],
    },
    Absence {
        name: "bincode is named in one file",
        directories: &[
            "ledger/src",
            "raft/src",
            "events/src",
            "services/src",
            "api/src",
            "api/model/src",
            "web/src",
            "cli/src",
            "sim/src",
        ],
        words: &["bincode"],
        except: &["ledger/src/storage/codec.rs"],
    },
    Absence {
        name: "replication knows no HTTP of clients and no broker",
        directories: &["ledger/src", "raft/src"],
        words: &["axum", "async_nats", "reqwest"],
        except: &[],
    },
    Absence {
        name: "pages use the ledger only through the interface",
        directories: &["web/src"],
        words: &["propose", "app.node", "app.read", "holdfast_raft", "holdfast_ledger::query"],
        except: &[],
    },
    Absence {
        name: "the NATS client is named in one directory",
        directories: &[
            "ledger/src",
            "raft/src",
            "events/src",
            "services/src",
            "api/src",
            "api/model/src",
            "web/src",
            "cli/src",
            "sim/src",
        ],
        words: &["async_nats"],
        except: &[
            // The names of its log lines.
            "cli/src/lib.rs",
            "events/src/nats/beginning.rs",
            "events/src/nats/stats.rs",
            "events/src/nats/login.rs",
            "events/src/nats/mod.rs",
            "events/src/nats/pull.rs",
            "events/src/nats/stream.rs",
            "events/src/nats/choice.rs",
            "events/src/nats/tls.rs",
        ],
    },
    Absence {
        name: "outside the ledger, the only test of the cluster's version is `is_raised`",
        directories: &[
            "raft/src",
            "events/relay/src",
            "events/src",
            "services/src",
            "api/src",
            "api/model/src",
            "web/src",
            "cli/src",
        ],
        words: &["Feature"],
        except: &[],
    },
    Absence {
        name: "simulated code spawns no thread and uses no real socket",
        directories: &["ledger/src", "sim/src"],
        words: &["std::thread::spawn", "std::net::Tcp", "TcpListener"],
        except: &["sim/src/main.rs"],
    },
];

/// Crates in which an import cycle has at most [`CIRCLE_FILES_MAX`] files, all in one top-level module.
const LAYERED: &[&str] =
    &["api", "cli", "dev/bench", "events", "ledger", "lib/intake", "raft", "services", "sim", "web"];
const CIRCLE_FILES_MAX: usize = 7;

/// The directories and files of `api/src` from the bottom up. Each imports only from those before it.
const API_FLOORS: &[&str] = &[
    "wire",
    "cluster_views",
    "app",
    "extract",
    "routes",
    "services",
    "operator",
    "openapi",
    "cors",
    "middleware",
    "for_pages",
    "room_driver",
    "router",
];

/// The same for `web/src`.
const WEB_FLOORS: &[&str] = &["client", "ui", "shop", "wallet", "seller", "door", "account", "operator", "router"];

/// Returns the top-level directory or file of its crate that a module belongs to.
fn room(module: &str) -> &str {
    module.split("::").next().unwrap_or_default()
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace").to_path_buf()
}

fn sources(dir: &Path, found: &mut Vec<PathBuf>) {
    let entries = fs::read_dir(dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display()));
    for entry in entries {
        let path = entry.expect("a readable directory").path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
}

/// Returns the lines of `text` that contain `word` as a whole word outside comments, up to the file's unit tests.
fn lines_with(text: &str, word: &str) -> Vec<usize> {
    let is_word = |byte: Option<&u8>| byte.is_some_and(|byte| byte.is_ascii_alphanumeric() || *byte == b'_');
    text.lines()
        .take_while(|line| !["#[cfg(test)]", "#[cfg(all(test, not(madsim)))]"].contains(&line.trim()))
        .enumerate()
        .filter(|(_, line)| {
            let code = line.split("//").next().unwrap_or_default();
            code.match_indices(word).any(|(at, _)| {
                let bytes = code.as_bytes();
                !is_word(at.checked_sub(1).and_then(|before| bytes.get(before))) && !is_word(bytes.get(at + word.len()))
            })
        })
        .map(|(number, _)| number + 1)
        .collect()
}

#[test]
fn forbidden_words_are_absent() {
    let mut violations = Vec::new();
    for rule in ABSENCES {
        let mut files = Vec::new();
        rule.directories.iter().for_each(|dir| sources(&root().join(dir), &mut files));
        assert!(!files.is_empty(), "{}: no sources found", rule.name);
        for file in files.iter().filter(|file| !rule.except.iter().any(|except| file.ends_with(except))) {
            let text = fs::read_to_string(file).expect("readable source");
            for word in rule.words {
                for line in lines_with(&text, word) {
                    violations.push(format!("{}: `{word}` in {}:{line}", rule.name, file.display()));
                }
            }
        }
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

#[test]
fn files_import_each_other_in_small_circles_only() {
    for name in LAYERED {
        let imports = Imports::of(&root().join(name).join("src"));
        let circles = imports.circles();
        let large: Vec<_> = circles.iter().filter(|circle| circle.len() > CIRCLE_FILES_MAX).collect();
        assert!(large.is_empty(), "{name}/src: files that import each other in a circle: {large:#?}");
    }
}

#[test]
fn circles_of_files_stay_within_a_room() {
    let crosses = |circle: &[&str]| circle.iter().any(|module| room(module) != room(circle[0]));
    for name in LAYERED {
        let imports = Imports::of(&root().join(name).join("src"));
        let circles = imports.circles();
        let crossing: Vec<_> = circles.iter().filter(|circle| crosses(circle)).collect();
        assert!(crossing.is_empty(), "{name}/src: circles of files from several rooms: {crossing:#?}");
    }
    assert!(crosses(&["disk", "disk::folder", "engine::rocks"]) && !crosses(&["disk", "disk::folder"]));
}

/// Asserts that no directory of a crate imports from one above it. `known` is an import that the crate has.
fn assert_imports_downwards(name: &str, floors: &[&str], known: (&str, &str)) {
    let imports = Imports::of(&root().join(name).join("src"));
    let floor = |module: &str| floors.iter().position(|floor| *floor == room(module));
    let upward = |(from, to): &(&str, &str)| floor(to).is_some_and(|to| floor(from).is_some_and(|from| to > from));
    let found: Vec<_> = imports.edges().filter(upward).collect();
    assert!(found.is_empty(), "imports from a room above: {found:#?}");
    assert!(imports.edges().any(|edge| edge == known), "imports are found");
}

#[test]
fn api_directories_import_downwards() {
    assert_imports_downwards("api", API_FLOORS, ("routes::orders", "wire::error"));
}

#[test]
fn web_directories_import_downwards() {
    assert_imports_downwards("web", WEB_FLOORS, ("shop::orders", "client::error"));
}

#[test]
fn the_check_sees_a_planted_word_and_no_comment() {
    let text = "use std::collections::HashMap;\n// HashMap\nlet my_HashMap2 = 1;\n#[cfg(test)]\nHashMap";
    assert_eq!(lines_with(text, "HashMap"), [1]);
}

#[test]
fn paths_in_documents_exist() {
    let mut checked = 0;
    for page in crate::documents::pages() {
        let text = fs::read_to_string(&page).expect("a readable page");
        // Strings in backticks, outside code blocks.
        let prose = text.split("\n```").step_by(2).flat_map(str::lines);
        for path in prose.flat_map(|line| line.split('`').skip(1).step_by(2)) {
            let dir = path.split_once('/').map(|(dir, _)| dir);
            if dir.is_some_and(|dir| LAYERED.contains(&dir) || ["dev", "lib"].contains(&dir)) && !path.contains(' ') {
                assert!(root().join(path).exists(), "{} names {path}, which does not exist", page.display());
                checked += 1;
            }
        }
    }
    assert!(checked > 100, "only {checked} paths are found");
}

#[test]
fn every_rule_is_in_the_architecture_document() {
    let document =
        fs::read_to_string(root().join("docs/internals/ARCHITECTURE.md")).expect("docs/internals/ARCHITECTURE.md");
    for rule in ABSENCES {
        assert!(document.contains(rule.name), "docs/internals/ARCHITECTURE.md does not state: {}", rule.name);
    }
}

/// Returns the packages that `selection` needs, each on a line with its features.
fn cargo_tree(selection: &str) -> String {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--prefix", "none", "--format", "{p}:{f}"]);
    let output = cargo.args(selection.split(' ')).current_dir(root()).output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("text")
}

/// Planted bugs, and the version for tests of upgrades, are features that only the simulator and the tests turn on.
/// Cargo reports the features of an ordinary build of the binary.
#[test]
fn the_shipped_program_has_no_test_features() {
    let tree = |edges: &str| cargo_tree(&format!("-p holdfast --edges {edges}"));
    let of_tests = |tree: &str| {
        let ours = tree.lines().filter(|line| line.starts_with("holdfast"));
        ours.filter(|line| line.contains("next-version") || line.contains("planted")).count()
    };
    let shipped = tree("normal,build");
    assert!(shipped.contains("holdfast-ledger"), "{shipped}");
    assert_eq!(of_tests(&shipped), 0, "{shipped}");
    assert_eq!(of_tests(&cargo_tree("--edges normal,build")), 0, "a default member turns on a feature for tests");
    assert!(of_tests(&tree("normal,dev")) > 0, "the tests have it, and so would be seen here");
}

/// Returns every library that cargo compiles for `selection`, with its features.
fn libraries(selection: &str) -> BTreeSet<String> {
    cargo_tree(selection)
        .lines()
        .filter(|line| !line.starts_with("holdfast"))
        .map(|line| line.replace(" (*)", ""))
        .collect()
}

#[test]
fn libraries_are_compiled_with_one_set_of_features() {
    let shared = libraries("--workspace --edges normal,build,dev");
    let linked = |selection: &str| libraries(&selection.replace("build", "no-proc-macro"));
    let linked_by_all = linked("--workspace --edges normal,build,dev");
    let tests =
        ["raft", "events", "api", "services"].map(|name| format!("-p holdfast-{name} --edges normal,build,dev"));
    let selected = tests.iter().map(String::as_str).chain(["-p holdfast --edges normal,build"]);
    let plain_cargo = ["--edges normal,build", "--edges normal,build,dev"].map(String::from);
    for selection in selected.map(|selection| format!("-p holdfast-features {selection}")).chain(plain_cargo) {
        let compiled = libraries(&selection);
        let again: Vec<_> = compiled.difference(&shared).collect();
        assert!(
            again.is_empty(),
            "{selection}: give these the workspace's features in dev/features/Cargo.toml: {again:#?}"
        );
        let only_in_macros = &(&compiled & &linked_by_all) - &linked(&selection);
        assert!(only_in_macros.is_empty(), "{selection}: let dev/features/Cargo.toml depend on {only_in_macros:#?}");
    }
    assert!(!libraries("-p holdfast-raft --edges normal").is_subset(&shared), "other features would be seen");
}

#[test]
fn every_directory_is_in_the_architecture_document() {
    let document =
        fs::read_to_string(root().join("docs/internals/ARCHITECTURE.md")).expect("docs/internals/ARCHITECTURE.md");
    for name in LAYERED {
        let section = document.split(&format!("\n## `{name}/`\n")).nth(1).and_then(|rest| rest.split("\n## ").next());
        let section = section.unwrap_or_else(|| panic!("docs/internals/ARCHITECTURE.md has no section about {name}/"));
        let sources = root().join(name).join("src");
        for entry in fs::read_dir(&sources).expect("a crate's sources").flatten().filter(|entry| entry.path().is_dir())
        {
            let dir = entry.file_name().into_string().expect("a name");
            assert!(
                section.contains(&format!("`{dir}/`")),
                "docs/internals/ARCHITECTURE.md does not list {name}/src/{dir}/"
            );
        }
        let cells = section.lines().filter(|line| line.starts_with("| `")).filter_map(|row| row.split('|').nth(1));
        for dir in cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)) {
            assert!(
                sources.join(dir).is_dir(),
                "docs/internals/ARCHITECTURE.md lists {name}/src/{dir}, which does not exist"
            );
        }
    }
}

/// Cargo does not notice a file that no `mod` line declares, so its tests would never run.
#[test]
fn every_test_file_is_declared() {
    let mut files = Vec::new();
    LAYERED.iter().chain(&["dev/system-tests"]).for_each(|name| sources(&root().join(name).join("tests"), &mut files));
    assert!(files.len() > 100, "only {} files are found", files.len());
    for file in &files {
        let module = if file.ends_with("mod.rs") { file.parent().expect("a directory") } else { file };
        let (name, parent) = (module.file_stem().expect("a name").display(), module.parent().expect("a directory"));
        if file.ends_with("main.rs") || parent.ends_with("tests") {
            continue;
        }
        let declares =
            |owner| fs::read_to_string(parent.join(owner)).is_ok_and(|text| text.contains(&format!("mod {name};")));
        assert!(["main.rs", "mod.rs"].into_iter().any(declares), "no `mod` line declares {}", file.display());
    }
}

#[test]
fn random_tests_generate_every_command() {
    let read = |path: &str| fs::read_to_string(root().join(path)).expect(path);
    let (commands, mut files) = (read("ledger/src/command/mod.rs"), Vec::new());
    sources(&root().join("ledger/tests"), &mut files);
    let generators = files.iter().filter(|file| file.to_string_lossy().contains("arbitrary"));
    let generators: String = generators.map(|file| fs::read_to_string(file).expect("a source")).collect();
    let variants = commands.split_once("pub enum Command {").expect("the commands").1.lines();
    let names = variants.filter_map(|line| line.strip_prefix("    ")?.split([' ', '(', ',']).next());
    let names: Vec<&str> =
        names.filter(|name| name.starts_with(char::is_uppercase) && *name != "ForgetLocks").collect();
    let missing: Vec<_> =
        names.iter().filter(|name| lines_with(&generators, &format!("Command::{name}")).is_empty()).collect();
    assert!(names.len() > 60 && missing.is_empty(), "no random test generates {missing:?}");
}

/// `holdfast log show` prints commands with `Debug`, so a secret in a plain type would be printed.
#[test]
fn fields_of_commands_that_are_named_like_secrets_hide_themselves() {
    const NAMES: [&str; 6] = ["password_hash", "secret", "token", "token_hash", "code", "link"];
    let mut files = Vec::new();
    sources(&root().join("ledger/src/command"), &mut files);
    let text: String = files.iter().map(|file| fs::read_to_string(file).expect("a source")).collect();
    let fields = text.lines().filter(|line| !line.contains("//")).filter_map(|line| line.split_once(": "));
    let is_secret = |name: &str| NAMES.iter().any(|secret| name.ends_with(secret));
    let secrets: Vec<_> = fields.filter(|(name, _)| is_secret(name)).collect();
    let is_plain = |kind: &str| !kind.contains("Secret") && (kind.contains("String") || kind.contains("u8"));
    let plain: Vec<_> = secrets.iter().filter(|(_, kind)| is_plain(kind)).collect();
    assert!(secrets.len() > 15 && plain.is_empty(), "these need the type `Secret`: {plain:?}");
}

/// The services use the model, and run without a node.
#[test]
fn the_model_needs_no_server() {
    let tree = cargo_tree("-p holdfast-model --edges normal");
    let has = |name: &str| tree.lines().any(|line| line.split(' ').next() == Some(name));
    assert!(has("holdfast-ledger") && !["holdfast-raft", "axum", "rocksdb"].into_iter().any(has), "{tree}");
}
