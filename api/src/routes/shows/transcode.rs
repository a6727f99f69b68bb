//! Decodes an uploaded picture within limits, and re-encodes it: in two sizes for a show, for its venue, or as the logo.
//!
//! Only the new bytes are stored, so neither the upload's metadata nor anything hidden in it reaches a browser.

use std::io::Cursor;

use holdfast_ledger::command::{NewLogo, NewPicture};
use holdfast_ledger::entities::{Picture, VenuePicture};
use holdfast_ledger::limits::{PICTURE_LARGE_BYTES_MAX, PICTURE_SMALL_BYTES_MAX};
use image::codecs::jpeg::JpegEncoder;
use image::metadata::Orientation;
use image::{DynamicImage, ImageDecoder, ImageError, ImageReader, Limits, Rgb, RgbImage, imageops};

use crate::wire::error::ApiError;

/// Size limit of an upload, in bytes.
pub const UPLOAD_BYTES_MAX: usize = 5 << 20;
/// Maximum number of pixels of an upload. A photo of 24 megapixels fits.
const PIXELS_MAX: u64 = 25_000_000;
/// Maximum size of the decoded upload, in bytes.
const DECODED_BYTES_MAX: u64 = 100_000_000;
/// The minimum width and height of a show's picture and of a logo, in pixels.
const SIDE_MIN: u32 = 160;
const LOGO_SIDE_MIN: u32 = 32;
/// The maximum width and height of a stored logo, in pixels.
const LOGO_SIZE_MAX: (u32, u32) = (480, 96);
const LARGE_WIDTH: u32 = 1_280;
const SMALL_WIDTH: u32 = 640;
/// JPEG qualities, which are tried until the result is small enough.
const QUALITIES: [u8; 5] = [80, 60, 40, 20, 5];

/// Returns the whole of a JPEG, PNG or WebP picture in 16:9. The room beside it has its average colour, so that a flyer
/// keeps its title and date. It takes up to a second of CPU time.
pub fn transcode(upload: &[u8]) -> Result<NewPicture, ApiError> {
    let picture = decode(upload, SIDE_MIN)?;
    let width = picture.width().max((picture.height() * 16).div_ceil(9)).min(LARGE_WIDTH);
    let height = width * 9 / 16;
    let whole = opaque(&fitted(picture, width, height));
    let mut large = RgbImage::from_pixel(width, height, average(&whole));
    let (left, top) = (width.saturating_sub(whole.width()) / 2, height.saturating_sub(whole.height()) / 2);
    imageops::replace(&mut large, &whole, left.into(), top.into());
    let large = DynamicImage::from(large);
    Ok(NewPicture {
        large: encode(&large, PICTURE_LARGE_BYTES_MAX)?,
        small: encode(&scaled(&large, SMALL_WIDTH), PICTURE_SMALL_BYTES_MAX)?,
    })
}

/// Returns the whole of a JPEG, PNG or WebP picture as that of a venue.
pub fn venue_picture(upload: &[u8]) -> Result<VenuePicture, ApiError> {
    let venue = fitted(decode(upload, SIDE_MIN)?, LARGE_WIDTH, LARGE_WIDTH);
    Ok(VenuePicture { picture: encode(&venue, PICTURE_LARGE_BYTES_MAX)?, width: venue.width(), height: venue.height() })
}

/// Returns the whole of a JPEG, PNG or WebP picture as a logo.
pub fn logo(upload: &[u8]) -> Result<NewLogo, ApiError> {
    let logo = fitted(decode(upload, LOGO_SIDE_MIN)?, LOGO_SIZE_MAX.0, LOGO_SIZE_MAX.1);
    Ok(NewLogo { picture: encode(&logo, PICTURE_SMALL_BYTES_MAX)?, width: logo.width(), height: logo.height() })
}

fn decode(upload: &[u8], side_min: u32) -> Result<DynamicImage, ApiError> {
    let mut reader = ImageReader::new(Cursor::new(upload)).with_guessed_format().expect("memory can be read");
    let mut limits = Limits::default();
    limits.max_alloc = Some(DECODED_BYTES_MAX);
    reader.limits(limits);
    let mut decoder = reader.into_decoder().map_err(unreadable)?;
    let (width, height) = decoder.dimensions();
    if u64::from(width) * u64::from(height) > PIXELS_MAX || decoder.total_bytes() > DECODED_BYTES_MAX {
        return Err(too_large());
    }
    if width.min(height) < side_min {
        let message = format!("The picture must be at least {side_min} pixels wide and high");
        return Err(ApiError::bad_field("picture", "invalid", message));
    }
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let mut picture = DynamicImage::from_decoder(decoder).map_err(unreadable)?;
    picture.apply_orientation(orientation);
    Ok(picture)
}

/// Returns the picture at no more than this width. It is never enlarged.
fn scaled(picture: &DynamicImage, width: u32) -> DynamicImage {
    if picture.width() <= width { picture.clone() } else { picture.thumbnail_exact(width, width * 9 / 16) }
}

/// Returns the picture within this size. It is never enlarged.
fn fitted(picture: DynamicImage, width: u32, height: u32) -> DynamicImage {
    if picture.width() > width || picture.height() > height { picture.thumbnail(width, height) } else { picture }
}

fn average(picture: &RgbImage) -> Rgb<u8> {
    let count = (u64::from(picture.width()) * u64::from(picture.height())).max(1);
    Rgb([0, 1, 2].map(|at: usize| (picture.pixels().map(|pixel| u64::from(pixel.0[at])).sum::<u64>() / count) as u8))
}

/// Composites the picture onto white, because JPEG has no transparency.
fn opaque(picture: &DynamicImage) -> RgbImage {
    let pixels = picture.to_rgba8();
    RgbImage::from_fn(pixels.width(), pixels.height(), |x, y| {
        let [red, green, blue, alpha] = pixels.get_pixel(x, y).0.map(u16::from);
        Rgb([red, green, blue].map(|value| (255 - (255 - value) * alpha / 255) as u8))
    })
}

fn encode(picture: &DynamicImage, bytes_max: usize) -> Result<Picture, ApiError> {
    let opaque = opaque(picture);
    for quality in QUALITIES {
        let mut bytes = Vec::new();
        opaque.write_with_encoder(JpegEncoder::new_with_quality(&mut bytes, quality)).map_err(unreadable)?;
        if bytes.len() <= bytes_max {
            return Ok(Picture(bytes));
        }
    }
    Err(ApiError::bad_field("picture", "too_large", "The picture has too much fine detail; choose another"))
}

fn unreadable(error: ImageError) -> ApiError {
    match error {
        ImageError::Limits(_) => too_large(),
        _ => ApiError::bad_field("picture", "invalid", "The picture must be an intact JPEG, PNG or WebP file"),
    }
}

fn too_large() -> ApiError {
    ApiError::bad_field("picture", "too_large", "The picture may have at most 25 megapixels, at 8 bits for each colour")
}
