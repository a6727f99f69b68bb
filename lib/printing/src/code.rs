//! A QR code, as SVG and as PNG.

use std::fmt::Write as _;

use qrcode::canvas::{Canvas, MaskPattern};
use qrcode::types::QrResult;
use qrcode::{Color, EcLevel, QrCode, Version, bits, ec};

/// The light margin that a scanner needs, in modules (ISO/IEC 18004).
const QUIET_ZONE: usize = 4;
/// The side of a module in a PNG. At one bit a pixel, a module is one byte of a row.
const MODULE_PIXELS: usize = 8;
/// The filter types of PNG (ISO/IEC 15948, section 9.2).
const FILTER_NONE: u8 = 0;
const FILTER_UP: u8 = 2;

/// The text does not fit into a QR code.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the text is too long for a QR code")]
pub struct CodeTooLong;

/// A QR code with its quiet zone. It is always black on white.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Code {
    side: usize,
    bars: Vec<Bar>,
}

/// Adjacent dark modules of one row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Bar {
    pub x: usize,
    pub y: usize,
    pub length: usize,
}

/// Returns the width of a text's symbol, and its modules row by row.
///
/// The mask is fixed. Scanners read all eight, and choosing one by its penalty takes nine tenths of the time. It gains
/// nothing here, because most of a ticket's code is a signature, which looks random under every mask.
fn modules(text: &str) -> QrResult<(usize, Vec<Color>)> {
    let bits = bits::encode_auto(text.as_bytes(), EcLevel::L)?;
    let version = bits.version();
    let (data, correction) = ec::construct_codewords(&bits.into_bytes(), version, EcLevel::L)?;
    let mut canvas = Canvas::new(version, EcLevel::L);
    canvas.draw_all_functional_patterns();
    canvas.draw_data(&data, &correction);
    canvas.apply_mask(MaskPattern::VerticalLines);
    Ok((version.width() as usize, canvas.into_colors()))
}

impl Code {
    /// Encodes a text with the lowest error correction: a phone at a dark door reads few modules more easily than many.
    pub fn new(text: &str) -> Result<Code, CodeTooLong> {
        let (width, modules) = modules(text).map_err(|_| CodeTooLong)?;
        Ok(Code::of_modules(width, &modules))
    }

    /// Encodes bytes with the error correction M, in a symbol of at most `version_max`. They are one segment, because
    /// the encoder would take some pairs of UTF-8 for kanji.
    pub(crate) fn of_bytes(bytes: &[u8], version_max: i16) -> Result<Code, CodeTooLong> {
        let encode = |version| {
            let mut bits = bits::Bits::new(Version::Normal(version));
            bits.push_byte_data(bytes)?;
            bits.push_terminator(EcLevel::M)?;
            QrCode::with_bits(bits, EcLevel::M)
        };
        let symbol = (1..=version_max).find_map(|version| encode(version).ok()).ok_or(CodeTooLong)?;
        Ok(Code::of_modules(symbol.width(), &symbol.to_colors()))
    }

    fn of_modules(width: usize, modules: &[Color]) -> Code {
        let mut bars = Vec::with_capacity(modules.len() / 3);
        for (y, row) in modules.chunks(width).enumerate() {
            let mut x = QUIET_ZONE;
            for run in row.chunk_by(|left, right| left == right) {
                if run[0] == Color::Dark {
                    bars.push(Bar { x, y: y + QUIET_ZONE, length: run.len() });
                }
                x += run.len();
            }
        }
        Code { side: width + 2 * QUIET_ZONE, bars }
    }

    /// Encodes the URL at which a ticket is checked. `site` is the URL of the pages, and `code` the ticket's code.
    pub fn of_ticket(site: &str, code: &str) -> Result<Code, CodeTooLong> {
        Code::new(&format!("{}/verify?token={code}", site.trim_end_matches('/')))
    }

    /// Returns the side in modules, with the quiet zone.
    pub fn side(&self) -> usize {
        self.side
    }

    pub(crate) fn bars(&self) -> &[Bar] {
        &self.bars
    }

    /// Returns the bars as left, top, width and height. Equal bars of adjacent rows are one rectangle.
    pub(crate) fn rectangles(&self) -> Vec<[usize; 4]> {
        let mut rectangles: Vec<[usize; 4]> = Vec::with_capacity(self.bars.len());
        let mut last_of_column = vec![usize::MAX; self.side];
        for &Bar { x, y, length } in &self.bars {
            match rectangles.get_mut(last_of_column[x]) {
                Some([_, top, width, height]) if *width == length && *top + *height == y => *height += 1,
                _ => {
                    last_of_column[x] = rectangles.len();
                    rectangles.push([x, y, length, 1]);
                }
            }
        }
        rectangles
    }

    /// Returns an `<svg>` element that scales to its box.
    pub fn svg(&self) -> String {
        self.svg_with("")
    }

    /// Returns an SVG file of at least `pixels_min` a side, in which each module has whole pixels.
    pub fn svg_file(&self, pixels_min: usize) -> String {
        self.svg_with(&format!(" width=\"{0}\" height=\"{0}\"", pixels_min.next_multiple_of(self.side)))
    }

    fn svg_with(&self, attributes: &str) -> String {
        let (side, mut path) = (self.side, String::with_capacity(self.bars.len() * 16));
        for Bar { x, y, length } in &self.bars {
            write!(path, "M{x} {y}h{length}v1H{x}z").expect("a string takes all text");
        }
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\"{attributes} viewBox=\"0 0 {side} {side}\" shape-rendering=\"crispEdges\">\
             <path fill=\"#fff\" d=\"M0 0h{side}v{side}H0z\"/><path fill=\"#000\" d=\"{path}\"/></svg>"
        )
    }

    /// Returns an opaque PNG, which stays readable in an email client's dark mode.
    pub fn png(&self) -> Vec<u8> {
        // Each row of pixels begins with its filter. Only the first of a module has values, and the others say that they
        // do not differ from it. The encoder would compute those differences, which doubles its time.
        let (row_bytes, mut file) = (1 + self.side, Vec::new());
        let first = [&[FILTER_NONE], &*vec![u8::MAX; self.side]].concat();
        let repeated = [&[FILTER_UP], &*vec![0; self.side]].concat();
        let mut rows = [first, repeated.repeat(MODULE_PIXELS - 1)].concat().repeat(self.side);
        for bar in &self.bars {
            rows[bar.y * MODULE_PIXELS * row_bytes + 1 + bar.x..][..bar.length].fill(0);
        }
        let side = (self.side * MODULE_PIXELS) as u32;
        let mut encoder = png::Encoder::new(&mut file, side, side);
        encoder.set_color(png::ColorType::Grayscale);
        encoder.set_depth(png::BitDepth::One);
        let written = encoder.write_header().and_then(|mut writer| {
            writer.write_chunk(png::chunk::IDAT, &fdeflate::compress_to_vec(&rows))?;
            writer.finish()
        });
        written.expect("memory takes all bytes");
        file
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn png_svg_and_rectangles_have_the_modules_of_the_code() {
        let text = "https://tickets.example/verify?token=ABC";
        let code = Code::of_ticket("https://tickets.example/", "ABC").unwrap();
        let (width, expected) = modules(text).unwrap();
        let inner = QUIET_ZONE..QUIET_ZONE + width;
        let is_dark = |x: usize, y: usize| {
            inner.contains(&x)
                && inner.contains(&y)
                && expected[(y - QUIET_ZONE) * width + x - QUIET_ZONE] == Color::Dark
        };
        let mut reader = png::Decoder::new(std::io::Cursor::new(code.png())).read_info().unwrap();
        let mut pixels = vec![0; reader.output_buffer_size().unwrap()];
        let frame = reader.next_frame(&mut pixels).unwrap();
        assert_eq!((frame.line_size, frame.height as usize), (inner.end + QUIET_ZONE, code.side * MODULE_PIXELS));
        for (at, byte) in pixels.iter().enumerate() {
            let (x, y) = (at % code.side, at / code.side / MODULE_PIXELS);
            assert_eq!(*byte, if is_dark(x, y) { 0 } else { u8::MAX }, "{x}, {y}");
        }
        let rectangles = code.rectangles();
        for (x, y) in (0..code.side * code.side).map(|at| (at % code.side, at / code.side)) {
            let covers = |[left, top, width, height]: [usize; 4]| {
                (left..left + width).contains(&x) && (top..top + height).contains(&y)
            };
            assert_eq!(rectangles.iter().any(|it| covers(*it)), is_dark(x, y), "{x}, {y}");
        }
        assert!(code.svg().contains("d=\"M4 4h7v1H4z"), "the finder pattern comes first");
        assert!(code.side == 37 && code.svg_file(320).contains("width=\"333\" height=\"333\""));
        assert_eq!(Code::new(&"x".repeat(3_000)), Err(CodeTooLong));
    }
}
