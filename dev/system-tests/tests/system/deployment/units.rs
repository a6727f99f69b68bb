//! The systemd units and their settings files.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use holdfast_cli::node::settings::Settings;
use holdfast_cli::variables;

use super::{assert_understood, deploy};
use crate::support::{TestDir, program, text};

const UNITS: [&str; 3] = ["holdfast", "holdfast-payments", "holdfast-notifications"];

fn unit(name: &str) -> String {
    fs::read_to_string(deploy().join(format!("systemd/{name}.service"))).expect("the unit")
}

/// Returns the value of a setting of a unit.
fn value<'a>(unit: &'a str, name: &str) -> &'a str {
    let value = unit.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
    value.unwrap_or_else(|| panic!("no {name}"))
}

#[test]
fn units_start_the_program_with_flags_that_exist() {
    for name in UNITS {
        let unit = unit(name);
        let args = value(&unit, "ExecStart").split(' ').skip(1).map(str::to_string).collect::<Vec<_>>();
        assert_understood(name, &args);
        assert_eq!(value(&unit, "StartLimitIntervalSec"), "0", "{name} is tried again for as long as it takes");
    }
}

#[test]
fn a_node_is_not_restarted_where_a_restart_cannot_help() {
    let unit = unit("holdfast");
    assert_eq!(value(&unit, "Type"), "notify");
    let ends: BTreeSet<&str> = value(&unit, "RestartPreventExitStatus").split(' ').collect();
    // Wrong settings, corrupt data, and data of a newer version; a full disk or an address in use may pass.
    assert_eq!(ends, BTreeSet::from(["2", "6", "9"]));
}

#[test]
fn the_settings_beside_the_units_fit_them() {
    let template = deploy().join("systemd/node.toml");
    let node = Settings::read(&template).expect("the template").resolve().expect("settings that fit together");
    assert!(node.tls.is_some() && !node.bootstrap);
    // With everything that a shop in production needs.
    let dir = TestDir::new();
    let whole = dir.path().join("node.toml");
    let uncommented = |line: &str| match line.strip_prefix('#') {
        Some(setting) if !setting.starts_with(' ') => format!("{setting}\n"),
        _ => format!("{line}\n"),
    };
    let all: String = fs::read_to_string(&template).expect("readable").lines().map(uncommented).collect();
    fs::write(&whole, all).expect("written");
    let node =
        Settings::read(&whole).expect("every example is a setting").resolve().expect("settings that fit together");
    assert!(node.http_tls.is_some());
    let backups = node.backups.expect("backups").to;
    let unit = unit("holdfast");
    assert_eq!(format!("/var/lib/{}", value(&unit, "StateDirectory")), node.data.display().to_string());
    assert_eq!(
        value(&unit, "ReadWritePaths"),
        format!("-{backups}"),
        "the unit may write there, and starts without it"
    );
}

#[test]
fn the_services_variables_exist() {
    let known = variables();
    for (service, needed) in [
        ("payments", ["HOLDFAST_API", "HOLDFAST_STRIPE_KEY_FILE", "HOLDFAST_WEBHOOK_SECRET_FILE"]),
        ("notifications", ["HOLDFAST_API", "HOLDFAST_SMTP", "HOLDFAST_FROM"]),
    ] {
        let settings = fs::read_to_string(deploy().join(format!("systemd/{service}.env"))).expect("the template");
        let lines = settings.lines().filter(|line| !line.starts_with('#'));
        let names: BTreeSet<&str> = lines.filter_map(|line| Some(line.split_once('=')?.0)).collect();
        for name in &names {
            assert!(known.contains(*name), "{service}.env: no {name}");
        }
        assert!(needed.iter().all(|name| names.contains(name)), "{names:?}");
    }
}

#[test]
fn systemd_accepts_the_units() {
    let dir = TestDir::new();
    let here = program().display().to_string();
    let units = UNITS.map(|name| {
        let path = dir.path().join(format!("{name}.service"));
        fs::write(&path, unit(name).replace("/usr/local/bin/holdfast", &here)).expect("written");
        path
    });
    let Ok(checked) = Command::new("systemd-analyze").args(["verify", "--man=no"]).args(&units).output() else {
        return crate::support::skip("systemd is not here");
    };
    let found = text(&checked.stderr);
    assert!(checked.status.success() && !found.contains("holdfast"), "{found}");
}
