//! A pseudo-language without Latin letters, and readers that find the Latin words in a page or a PDF.
//!
//! If a test's own data has none either, each such word is English that comes from no catalogue.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::process::Command;

use holdfast_language::{BUILT_IN, Directory};

/// CLDR has Cyrillic names of days and months for it.
pub const TAG: &str = "ru";

/// Runs the current test in a new process, and panics if it fails there. Does nothing and returns `false` if the test
/// has a process of its own already, as under nextest.
pub fn rerun_in_own_process() -> bool {
    if std::env::args().any(|argument| argument == "--exact") {
        return false;
    }
    let thread = std::thread::current();
    let test = thread.name().expect("a test's thread has its name");
    let program = std::env::current_exe().expect("the test program");
    let output = Command::new(program).args(["--exact", test]).output().expect("the test program starts");
    let report = String::from_utf8_lossy(&output.stdout);
    assert!(report.contains(" 1 passed;"), "{report}{}", String::from_utf8_lossy(&output.stderr));
    true
}

/// Adds the language as an operator would. A process can do that only before its first message, so such a test begins
/// with [`rerun_in_own_process`].
pub fn install() {
    let lines = BUILT_IN[0].1.lines().filter(|line| !line.starts_with("format-")).map(|line| {
        let (id, text) = line.split_at(line.find('=').unwrap_or(0));
        let mut is_syntax = false;
        let replaced = text.chars().map(|character| {
            is_syntax = "{<[".contains(character) || is_syntax && !"}>]".contains(character);
            if character.is_ascii_alphabetic() && !is_syntax { 'ж' } else { character }
        });
        id.chars().chain(replaced).chain(['\n']).collect::<String>()
    });
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join(format!("{TAG}.ftl")), lines.collect::<String>()).unwrap();
    let directory = Directory::read(directory.path());
    assert_eq!(directory.errors, [""; 0]);
    directory.install();
}

/// Returns the words with a small Latin letter, other than addresses, codes and these names.
pub fn english_words(text: &str) -> BTreeSet<&str> {
    const NAMES: [&str; 5] = ["Holdfast", "Visa", "Los", "Angeles", "English"];
    let words =
        text.split_whitespace().filter(|word| !word.contains(|it: char| it.is_ascii_digit() || "@/".contains(it)));
    let words = words.flat_map(|word| word.split(|it: char| !it.is_ascii_alphabetic()));
    words.filter(|word| word.contains(char::is_lowercase) && !NAMES.contains(word)).collect()
}

/// Returns what a browser shows or speaks of a page.
pub fn html_text(html: &str) -> String {
    let mut text = String::new();
    for (tag, content) in html.split('<').filter_map(|part| part.split_once('>')) {
        for name in ["aria-label", "title", "alt", "placeholder", "data-busy", "data-heading"] {
            let value = tag.split_once(&format!(" {name}=\"")).and_then(|(_, rest)| rest.split('"').next());
            text.extend([value.unwrap_or_default(), " "]);
        }
        if !["code", "style", "script"].iter().any(|name| tag.starts_with(name)) {
            text.extend([content, " "]);
        }
    }
    text.replace("&nbsp;", " ")
}

/// Returns the ASCII text of a PDF of ours.
pub fn pdf_text(pdf: &[u8]) -> String {
    let streams = (0..pdf.len()).filter_map(|at| pdf[at..].strip_prefix(b"\nstream\n"));
    let inflated = streams.filter_map(|stream| {
        let mut text = String::new();
        flate2::read::ZlibDecoder::new(stream).read_to_string(&mut text).ok().map(|_| text)
    });
    let number = |hex: &str| u32::from_str_radix(hex.trim_matches(['<', '>']), 16).ok();
    let table = |stream: String| -> BTreeMap<u32, char> {
        let ranges = stream.lines().filter_map(|line| {
            let [first, last, is] = line.split(' ').map(number).collect::<Option<Vec<_>>>()?[..] else { return None };
            Some((first..=last).zip(char::from_u32(is)?..=char::MAX))
        });
        ranges.flatten().collect()
    };
    // The fonts are numbered in the order of their objects.
    let tables: Vec<_> = inflated.filter(|text| text.contains("beginbfrange")).map(table).collect();
    let (mut text, mut table) = (String::new(), tables.first().expect("a table of characters"));
    for line in pdf.split(|byte| *byte == b'\n').filter_map(|line| std::str::from_utf8(line).ok()) {
        if let Some((font, _)) =
            line.strip_prefix("/F").filter(|_| line.ends_with(" Tf")).and_then(|it| it.split_once(' '))
        {
            table = &tables[font.parse::<usize>().expect("a font's number")];
        }
        if !line.ends_with("] TJ") {
            continue;
        }
        let bytes = string_bytes(line.as_bytes());
        let codes = bytes.as_chunks().0.iter().map(|pair| u32::from(u16::from_be_bytes(*pair)));
        text.extend(codes.map(|code| table.get(&code).copied().filter(char::is_ascii).unwrap_or('?')).chain(['\n']));
    }
    text
}

/// Returns the bytes of all strings in a line (ISO 32000-1, section 7.3.4).
fn string_bytes(mut line: &[u8]) -> Vec<u8> {
    let (mut bytes, mut depth, mut is_hex) = (Vec::new(), 0, false);
    let number = |digits: &[u8], radix| u8::from_str_radix(std::str::from_utf8(digits).unwrap(), radix).ok();
    while !line.is_empty() {
        let (byte, length) = match line {
            [bracket @ (b'<' | b'>'), ..] if depth == 0 => {
                is_hex = *bracket == b'<';
                (None, 1)
            }
            _ if is_hex => (number(&line[..2], 16), 2),
            [b'\\', b'0'..=b'7', ..] => (number(&line[1..4], 8), 4),
            [b'\\', name, ..] => (Some(b"btn?fr".iter().position(|it| it == name).map_or(*name, |at| 8 + at as u8)), 2),
            _ => {
                let before = depth;
                depth += i32::from(line[0] == b'(') - i32::from(line[0] == b')');
                ((before.min(depth) > 0).then_some(line[0]), 1)
            }
        };
        bytes.extend(byte);
        line = &line[length..];
    }
    bytes
}
