//! Random mutations of an input.

use std::ops::Range;

use rand::RngExt;
use rand::rngs::SmallRng;

/// The maximum size of an input, in bytes.
const INPUT_BYTES_MAX: usize = 256 << 10;
/// Numbers at the edges of types and limits.
const NUMBERS: [u64; 14] =
    [0, 1, 2, 60, 127, 129, 255, 257, 9_999, 65_536, 1_048_576, u32::MAX as u64, i64::MAX as u64, u64::MAX];

/// Returns one of `parents` with a few mutations. `tokens` are words of the target's format, with `¦` between them.
pub fn mutate(rng: &mut SmallRng, parents: &[Vec<u8>], tokens: &str) -> Vec<u8> {
    let tokens: Vec<&str> = tokens.split('¦').collect();
    let mut input = pick(rng, parents).clone();
    for _ in 0..*pick(rng, &[1, 1, 1, 2, 2, 3, 8]) {
        let (range, replacement) = change(rng, &input, parents, &tokens);
        input.splice(range, replacement);
        input.truncate(INPUT_BYTES_MAX);
    }
    input
}

/// Returns a part of the input, and the bytes that replace it.
fn change(rng: &mut SmallRng, input: &[u8], parents: &[Vec<u8>], tokens: &[&str]) -> (Range<usize>, Vec<u8>) {
    let range = part(rng, input);
    let at = range.start;
    let next = |length: usize| at..input.len().min(at + length);
    match rng.random_range(0..12) {
        0 => (next(1), vec![input.get(at).copied().unwrap_or_default() ^ (1 << rng.random_range(0..8))]),
        1 => (next(1), vec![rng.random()]),
        2 => (range, Vec::new()),
        3 | 4 => (at..at, pick(rng, tokens).as_bytes().to_vec()),
        5 | 6 => (run_at(input, at, u8::is_ascii_alphanumeric), pick(rng, tokens).as_bytes().to_vec()),
        7 => (run_at(input, at, u8::is_ascii_digit), pick(rng, &NUMBERS).to_string().into_bytes()),
        8 => {
            let width = *pick(rng, &[1, 4, 8]);
            (next(width), pick(rng, &NUMBERS).to_le_bytes()[..width].to_vec())
        }
        9 => {
            let other = pick(rng, parents);
            (range, other[part(rng, other)].to_vec())
        }
        // Repetition exposes superlinear cost. Large repeat counts are slow, so they are rare.
        _ => {
            let copies = if rng.random_ratio(1, 50) { *pick(rng, &[300, 5_000]) } else { rng.random_range(1..4) };
            let piece = if rng.random_bool(0.5) { &input[range] } else { pick(rng, tokens).as_bytes() };
            (at..at, piece.repeat(copies.min(INPUT_BYTES_MAX / piece.len().max(1))))
        }
    }
}

fn part(rng: &mut SmallRng, input: &[u8]) -> Range<usize> {
    let (start, length_max) = (rng.random_range(0..=input.len()), *pick(rng, &[2, 8, 40, 400]));
    start..input.len().min(start + rng.random_range(1..=length_max))
}

/// Returns the first run of bytes of one class from `at` on.
fn run_at(input: &[u8], at: usize, is_of_class: fn(&u8) -> bool) -> Range<usize> {
    let start = at + input[at..].iter().take_while(|byte| !is_of_class(byte)).count();
    start..start + input[start..].iter().take_while(|byte| is_of_class(byte)).count()
}

fn pick<'a, T>(rng: &mut SmallRng, items: &'a [T]) -> &'a T {
    &items[rng.random_range(0..items.len())]
}
