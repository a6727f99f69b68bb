//! Sites: the numbered places of the source at which a run can be mutated, or notes a branch that it takes.

use std::fmt;
use std::str::FromStr;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Mutation: a condition has the opposite value.
    Negate,
    /// Mutation: `<` and `<=`, or `>` and `>=`, are exchanged.
    Boundary,
    /// Mutation: a statement is not executed.
    Drop,
    /// Branch: a condition is true.
    True,
    /// Branch: a condition is false.
    False,
    /// Branch: a pattern matches.
    Match,
    /// Branch: a pattern does not match.
    Mismatch,
}

impl Kind {
    const ALL: [Kind; 7] =
        [Kind::Negate, Kind::Boundary, Kind::Drop, Kind::True, Kind::False, Kind::Match, Kind::Mismatch];

    pub fn name(self) -> &'static str {
        match self {
            Kind::Negate => "negate",
            Kind::Boundary => "boundary",
            Kind::Drop => "drop",
            Kind::True => "true",
            Kind::False => "false",
            Kind::Match => "match",
            Kind::Mismatch => "mismatch",
        }
    }

    pub fn is_branch(self) -> bool {
        !matches!(self, Kind::Negate | Kind::Boundary | Kind::Drop)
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
    pub fn is_mutation(&self) -> bool {
        !self.kind.is_branch()
    }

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
        let kind = Kind::ALL.into_iter().find(|known| known.name() == kind).ok_or(format!("not a site: {row}"))?;
        Ok(Site { number: number.parse()?, kind, file: file.into(), line: line.parse()?, text: text.into() })
    }
}
