//! Variables that stand for flags: which of them may be empty, and their names in errors.

use std::ffi::OsString;

use clap::Command;

/// Compose files and charts pass an unset value as an empty variable. For these, that means unset. No variable belongs
/// here whose absence leaves something unprotected: TLS, credentials, join tokens, payments, email, backups and files.
const UNSET_IF_EMPTY: [&str; 7] = [
    "HOLDFAST_HELP_ADDRESS",
    "HOLDFAST_LOG_FORMAT",
    "HOLDFAST_OTLP",
    "HOLDFAST_PRIVACY_URL",
    "HOLDFAST_PUBLIC_URL",
    "HOLDFAST_SAMPLE_SHOWS",
    "HOLDFAST_TERMS_URL",
];

/// Makes a command and its subcommands ignore the harmless variables that are empty.
pub fn ignore_empty(command: Command) -> Command {
    command.mut_subcommands(ignore_empty).mut_args(|arg| {
        let name = arg.get_env().filter(|name| UNSET_IF_EMPTY.iter().any(|harmless| name == harmless));
        if name.and_then(std::env::var_os).is_some_and(|value| value.is_empty()) { arg.env(None) } else { arg }
    })
}

/// The flags of this process that have their values from variables, each with a remark that says so.
pub struct Origins(Vec<(String, String)>);

impl Origins {
    pub fn of(mut command: &Command) -> Origins {
        let words: Vec<OsString> = std::env::args_os().skip(1).collect();
        let mut args: Vec<_> = command.get_arguments().collect();
        for word in &words {
            if let Some(subcommand) = command.find_subcommand(word) {
                command = subcommand;
                args.extend(command.get_arguments());
            }
        }
        let origins = args.into_iter().filter_map(|arg| {
            let flag = format!("--{}", arg.get_long()?);
            let name = arg.get_env()?.to_str()?;
            let state = if std::env::var_os(name)?.is_empty() { ", which is empty" } else { "" };
            let remark = format!("{flag} comes from the variable {name}{state}");
            let is_typed = words.iter().any(|word| word.to_string_lossy().split('=').next() == Some(&flag));
            (!is_typed).then_some((flag, remark))
        });
        Origins(origins.collect())
    }

    /// Adds to the first line of an error the variables behind the flags that it names. `--tls-*` names several.
    pub fn explain(&self, error: &str) -> String {
        let (line, rest) = error.split_at(error.find('\n').unwrap_or(error.len()));
        let is_named = |flag: &str| {
            let words = line.split(|it: char| !it.is_ascii_alphanumeric() && !"-*".contains(it));
            let mut flags = words.filter(|word| word.starts_with("--"));
            flags.any(|word| word == flag || word.strip_suffix('*').is_some_and(|prefix| flag.starts_with(prefix)))
        };
        let mut remarks: Vec<&str> =
            self.0.iter().filter(|(flag, _)| is_named(flag)).map(|(_, it)| it.as_str()).collect();
        remarks.dedup();
        if remarks.is_empty() { error.into() } else { format!("{line} ({}){rest}", remarks.join("; ")) }
    }
}
