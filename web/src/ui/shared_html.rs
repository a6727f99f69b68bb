//! A large part of a page that many visitors share. It is compressed once, and at most the rest for each visitor.
//!
//! A template leaves a mark in its place. A DEFLATE stream may be cut after a full flush and continued by another
//! (RFC 1951), so the response is one gzip member. Browsers read only the first of several.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use flate2::{Compress, Compression, Crc, FlushCompress};
use holdfast_api::server::GZIP_LEVEL;
use http::{HeaderMap, HeaderValue, header};
use http_body_util::BodyExt;

use crate::client::error::PageError;

/// No visitor's or organiser's text can contain this, because it is escaped.
const MARK: &str = "<!--shared-->";
/// The header of a gzip member without a name or a time (RFC 1952, section 2.3).
const GZIP_HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];
/// A shorter rest of a page is not compressed. That would save a few packets, and cost more than making the page.
const REST_BYTES_MIN: usize = 8_000;

pub struct SharedHtml {
    html: String,
    deflated: OnceLock<(Vec<u8>, Crc)>,
}

/// Returns whether gzip is among a request's first choices. The server negotiates all other cases.
pub fn prefers_gzip(request: &HeaderMap) -> bool {
    let lines = request.get_all(header::ACCEPT_ENCODING).iter().filter_map(|line| line.to_str().ok());
    lines.flat_map(|line| line.split(',')).any(|coding| coding.trim() == "gzip")
}

fn deflater() -> Compress {
    Compress::new(Compression::new(GZIP_LEVEL), false)
}

/// Appends the blocks of `text` to `output`.
fn deflate(deflater: &mut Compress, text: &str, flush: FlushCompress, output: &mut Vec<u8>) {
    // Blocks are never longer than that, so one call takes all of the text.
    output.reserve(text.len() + text.len() / 4 + 64);
    deflater.compress_vec(text.as_bytes(), output, flush).expect("the stream is not finished");
}

/// Appends a short `text` to `output` as one block without compression (RFC 1951, section 3.2.4).
fn store(text: &str, is_last: bool, output: &mut Vec<u8>) {
    let length = u16::try_from(text.len()).expect("the text is short");
    output.push(is_last.into());
    output.extend([length, !length].into_iter().flat_map(u16::to_le_bytes));
    output.extend_from_slice(text.as_bytes());
}

impl SharedHtml {
    pub fn new(html: String) -> SharedHtml {
        SharedHtml { html, deflated: OnceLock::new() }
    }

    /// Returns what a template writes for this part. A page has one mark in its `slot`, and further parts in full.
    pub fn include(self: Arc<Self>, slot: &OnceLock<Arc<SharedHtml>>) -> Cow<'static, str> {
        slot.set(self).map_or_else(|part| part.html.clone().into(), |()| MARK.into())
    }

    /// Puts this part in the place of the mark, if the page has one.
    pub async fn fill(&self, page: Response, as_gzip: bool) -> Response {
        let (mut parts, body) = page.into_parts();
        let Ok(page) = body.collect().await.map(|body| body.to_bytes()) else {
            return PageError::ours().into_response();
        };
        let Some((before, after)) = str::from_utf8(&page).ok().and_then(|page| page.split_once(MARK)) else {
            return Response::from_parts(parts, page.into());
        };
        if !as_gzip {
            return Response::from_parts(parts, [before, &self.html, after].concat().into());
        }
        parts.headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
        parts.headers.append(header::VARY, HeaderValue::from_static("accept-encoding"));
        Response::from_parts(parts, Body::from(self.gzip_between(before, after)))
    }

    fn gzip_between(&self, before: &str, after: &str) -> Vec<u8> {
        let (own_blocks, own_crc) = self.deflated.get_or_init(|| {
            let (mut blocks, mut crc) = (Vec::new(), Crc::new());
            deflate(&mut deflater(), &self.html, FlushCompress::Sync, &mut blocks);
            blocks.shrink_to_fit();
            crc.update(self.html.as_bytes());
            (blocks, crc)
        });
        let mut deflater = (before.len() + after.len() >= REST_BYTES_MIN).then(deflater);
        let mut append = |text: &str, flush: FlushCompress, gzip: &mut Vec<u8>| match &mut deflater {
            Some(deflater) => deflate(deflater, text, flush, gzip),
            None => store(text, flush == FlushCompress::Finish, gzip),
        };
        let mut gzip = Vec::with_capacity(own_blocks.len() + REST_BYTES_MIN);
        gzip.extend(GZIP_HEADER);
        append(before, FlushCompress::Full, &mut gzip);
        gzip.extend_from_slice(own_blocks);
        append(after, FlushCompress::Finish, &mut gzip);
        let mut crc = Crc::new();
        crc.update(before.as_bytes());
        crc.combine(own_crc);
        crc.update(after.as_bytes());
        gzip.extend([crc.sum(), crc.amount()].into_iter().flat_map(u32::to_le_bytes));
        gzip
    }
}

#[cfg(test)]
mod tests {
    use std::io::read_to_string;

    use flate2::read::GzDecoder;
    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    #[test]
    fn the_spliced_parts_are_one_gzip_member() {
        let character = |at: u32| char::from(xxh3_64(&at.to_le_bytes()) as u8 & 0x7f);
        let noise: String = (0..100_000).map(character).collect();
        let repeated = "<p>Parkett, Reihe Ü</p>".repeat(200);
        let texts = ["", &repeated, &noise];
        for html in texts {
            let shared = SharedHtml::new(html.into());
            for (before, after) in texts.into_iter().flat_map(|before| texts.map(|after| (before, after))) {
                let gzip = shared.gzip_between(before, after);
                assert!(read_to_string(GzDecoder::new(&gzip[..])).unwrap() == [before, html, after].concat());
            }
        }
    }
}
