//! Writes the generated files, and replaces an operator's edits only with their consent.

use std::fs;
use std::iter::once;
use std::path::{Path, PathBuf};

use super::machines::Machines;
use super::render::{self, File, Readers};
use super::shop_file::{Shop, ShopFile, digest};
use super::state::{Run, Task};
use super::{host, paths};
use crate::failure::Failure;

/// The settings of a machine that was set up by hand. The generated files would take their place.
const HAND_WRITTEN: [&str; 6] = [
    "/etc/holdfast/node.toml",
    "/etc/holdfast/node.env",
    "/etc/holdfast/payments.env",
    "/etc/holdfast/notifications.env",
    "/etc/nginx/conf.d/holdfast.conf",
    "/etc/profile.d/holdfast.sh",
];

/// Fails on a machine that was set up by hand.
pub fn check_none_is_hand_written(run: &Run) -> Result<(), Failure> {
    if run.state.task == Some(Task::TakeOver) {
        return Err(host::refused(
            "release 0.7.0 has begun to take this machine over: finish with its `holdfast setup`",
        ));
    }
    let found: Vec<&str> = HAND_WRITTEN.into_iter().filter(|path| host::exists(path)).collect();
    if run.state.machines.is_some() || found.is_empty() {
        return Ok(());
    }
    Err(host::refused(format!(
        "this machine has settings that were written by hand: {}. To keep them, run `holdfast setup` of release 0.7.0, \
         which takes them over. Otherwise move them away",
        found.join(", ")
    )))
}

/// Shows the generated files that somebody has edited, asks, and keeps copies. Changes none of them.
pub fn review(run: &mut Run, shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let mut edited = Vec::new();
    for file in render::files(shop, machines, run.state.is_open)? {
        let Ok(found) = fs::read(&file.path) else { continue };
        let is_ours = run.state.written.get(&file.path).is_some_and(|known| known.contains(&digest(&found)));
        if !is_ours && found != file.text.as_bytes() {
            say!("{} was edited. `holdfast setup` would change it like this:", file.path);
            differences(&String::from_utf8_lossy(&found), &file).iter().for_each(|line| say!("  {line}"));
            edited.push((file, digest(&found)));
        }
    }
    if edited.is_empty() {
        return Ok(());
    }
    run.confirm(&format!("Only the settings in {} last. Replace these edits?", paths::SHOP_FILE))?;
    for (file, found) in edited {
        say!("  a copy of {} is in {}", file.path, host::keep_copy(&file.path)?);
        run.state.running.remove(&file.part);
        run.state.written.entry(file.path).or_default().insert(found);
    }
    run.save()
}

/// Returns the lines that would go and come. Of a private file it shows only the names of the settings.
fn differences(found: &str, file: &File) -> Vec<String> {
    let shown = |sign: char, line: &str| match (file.readers, line.split_once(['=', ':'])) {
        (Readers::All, _) => format!("{sign} {line}"),
        (_, Some((name, _))) => format!("{sign} {} (hidden)", name.trim_end()),
        (_, None) => format!("{sign} (hidden)"),
    };
    let gone = only_in(found, &file.text).map(|line| shown('-', line));
    gone.chain(only_in(&file.text, found).map(|line| shown('+', line))).collect()
}

/// Returns the lines of a text that another one lacks.
fn only_in<'a>(text: &'a str, other: &'a str) -> impl Iterator<Item = &'a str> {
    text.lines().map(str::trim).filter(|line| !other.lines().any(|known| known.trim() == *line))
}

/// Writes the files that have changed.
pub fn write(run: &mut Run, files: &[File]) -> Result<(), Failure> {
    // Until all are written, a file may have its old content or its new one.
    for file in files {
        run.state.written.entry(file.path.clone()).or_default().insert(digest(file.text.as_bytes()));
    }
    run.save()?;
    for file in files {
        if !fs::read(&file.path).is_ok_and(|found| found == file.text.as_bytes()) {
            host::write(&file.path, file.text.as_bytes(), file.readers)?;
            host::checkpoint(&file.path);
        }
        run.state.written.insert(file.path.clone(), [digest(file.text.as_bytes())].into());
    }
    Ok(())
}

/// Writes a machine's files below a directory, which needs neither root nor the machine's users. It replaces no other
/// settings, because those may be the only copy of a shop's secrets.
pub fn write_below(directory: &Path, file: ShopFile, machines: &Machines) -> Result<(), Failure> {
    let below = |path: &str| -> PathBuf { directory.join(path.trim_start_matches('/')) };
    let earlier = ShopFile::read(&below(paths::SHOP_FILE)).ok();
    let file = file.with_password(earlier.as_ref().map(|earlier| &earlier.shop))?;
    let generated = render::files(&file.shop, machines, true)?;
    let differs = |path: &str, text: &str| match fs::read_to_string(below(path)) {
        // The brokers' password is added to the end of `shop.toml`.
        Ok(found) if path == paths::SHOP_FILE => !text.starts_with(found.trim_end()),
        Ok(found) => found != text,
        Err(_) => below(path).exists(),
    };
    let mut all = once((paths::SHOP_FILE, &file.text)).chain(generated.iter().map(|it| (it.path.as_str(), &it.text)));
    if let Some((path, _)) = all.find(|(path, text)| differs(path, text)) {
        let other = below(path);
        return Err(host::refused(format!("--out: {} has other settings. Name an empty directory", other.display())));
    }
    // This comes first, so that a repeated command finds the same password.
    host::write(below(paths::SHOP_FILE), file.text.as_bytes(), Readers::Nobody)?;
    for File { path, text, readers, .. } in generated {
        host::write(below(&path), text.as_bytes(), if readers == Readers::All { readers } else { Readers::Nobody })?;
        say!("{}", below(&path).display());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::setup::render::Part;
    use crate::commands::setup::shop_file::example;

    #[test]
    fn a_directory_with_other_settings_is_left_as_it_is() {
        let dir = tempfile::tempdir().unwrap();
        let write = |text| write_below(dir.path(), ShopFile::parse(text).unwrap(), &Machines::lone("/data".into()));
        let [own, secrets] = [paths::SHOP_FILE, paths::PAYMENTS_VARIABLES].map(|path| dir.path().join(&path[1..]));
        let contents = || [&own, &secrets].map(|path| fs::read_to_string(path).unwrap());
        write(example()).unwrap();
        let first = contents();
        write(example()).unwrap();
        let other = example().replace("sk_live_of_yours", "sk_live_other");
        assert!(write(other.clone()).unwrap_err().message.contains("shop.toml has other settings"));
        assert_eq!(contents(), first);
        fs::remove_file(&own).unwrap();
        assert!(write(other).unwrap_err().message.contains("has other settings"));
        assert!(!own.exists() && fs::read_to_string(&secrets).unwrap() == first[1]);
    }

    #[test]
    fn the_edits_of_a_private_file_are_shown_without_values() {
        let file = |readers| File { path: String::new(), text: "A=1\nB=old\n".into(), readers, part: Part::Node };
        let found = "A=1\nB=hunter2\nhunter3\n";
        assert_eq!(differences(found, &file(Readers::All)), ["- B=hunter2", "- hunter3", "+ B=old"]);
        assert_eq!(differences(found, &file(Readers::Group("nats"))), ["- B (hidden)", "- (hidden)", "+ B (hidden)"]);
    }
}
