//! Sites: the numbered places of the source at which a run can be mutated.

use std::fmt;
use std::str::FromStr;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A condition is always true.
    Always,
    /// A condition is never true.
    Never,
    /// A statement is not executed.
    Drop,
}

impl Kind {
    pub fn named(name: &str) -> Option<Kind> {
        [Kind::Always, Kind::Never, Kind::Drop].into_iter().find(|kind| kind.name() == name)
    }

    /// Returns its name in `safety.txt`.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Always => "always",
            Kind::Never => "never",
            Kind::Drop => "drop",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Site {
    pub number: u32,
    pub kind: Kind,
    /// The path from the workspace's root.
    pub file: String,
    pub line: usize,
    /// The code, on one line.
    pub text: String,
}

impl Site {
    pub fn place(&self) -> String {
        format!("{}:{}", self.file, self.line)
    }
}

/// A line of the list of sites.
impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}\t{}\t{}\t{}\t{}", self.number, self.kind.name(), self.file, self.line, self.text)
    }
}

impl FromStr for Site {
    type Err = Box<dyn std::error::Error + Send + Sync>;

    fn from_str(row: &str) -> crate::Result<Site> {
        let [number, kind, file, line, text] = row.split('\t').collect::<Vec<_>>()[..] else {
            return Err(format!("not a site: {row}").into());
        };
        let kind = Kind::named(kind).ok_or(format!("not a site: {row}"))?;
        Ok(Site { number: number.parse()?, kind, file: file.into(), line: line.parse()?, text: text.into() })
    }
}
