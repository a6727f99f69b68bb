//! Printing that ignores a closed pipe (`holdfast verify | head`) instead of panicking.

use std::sync::atomic::AtomicBool;

/// Whether the log's format is JSON.
pub static IS_JSON: AtomicBool = AtomicBool::new(false);

pub fn json_line(message: String) -> serde_json::Value {
    let now = holdfast_events::wire::time::rfc3339(holdfast_services::system_clock()());
    serde_json::json!({ "timestamp": now, "level": "INFO", "message": message })
}

/// Prints like `println!`, and ignores a closed standard output.
macro_rules! say {
    ($($text:tt)*) => {{
        use std::io::Write as _;
        let _ = writeln!(std::io::stdout(), $($text)*);
    }};
}

/// Prints like `eprintln!`, and ignores a closed standard error.
macro_rules! say_aside {
    ($($text:tt)*) => {{
        use std::io::Write as _;
        let _ = writeln!(std::io::stderr(), $($text)*);
    }};
}

/// Prints a server's line like `say!`, but in the log's format, because a container's log has both outputs.
macro_rules! announce {
    ($($text:tt)*) => {
        match $crate::out::IS_JSON.load(std::sync::atomic::Ordering::Relaxed) {
            true => say!("{}", $crate::out::json_line(format!($($text)*))),
            false => say!($($text)*),
        }
    };
}
