//! Printing that ignores a closed pipe (`holdfast verify | head`) instead of panicking.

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
