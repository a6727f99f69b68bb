//! Measures what the attachments of one confirmation email cost: two codes, their PNGs and the PDF.
//!
//! `cargo run --release -p holdfast-printing --example confirmation [SHOW [FILE]]` also writes the PDF to `FILE`.

use std::error::Error;
use std::time::{Duration, Instant};

use holdfast_printing::Code;
use holdfast_printing::pdf::{self, Shop, Ticket};

const ROUNDS: u32 = 20;

fn ticket(show: &str, seat: u32) -> Result<Ticket, Box<dyn Error>> {
    let code = format!("{}{seat}", "MFRGGZDFMZTWQ2LKNNWG23TPOBYXE43UOV3HO6DZPI".repeat(3));
    Ok(Ticket {
        show: show.into(),
        starts: "Sat 13 Feb 2027, 19:30 Berlin time".into(),
        doors: "Doors open 18:45".into(),
        venue: "Riverside Theatre, Hamburg".into(),
        kind: "Reduced".into(),
        holder_name: String::new(),
        section: "Stalls".into(),
        row: "C".into(),
        seat: seat.to_string(),
        order_number: "000019".into(),
        price: "€58.00".into(),
        seller: "Presented by Riverside Players".into(),
        is_daily: false,
        refund_rule: "You can request a refund until Sat 6 Feb 2027, 12:00 Berlin time.".into(),
        code: Code::of_ticket("https://tickets.example", &code)?,
    })
}

fn main() -> Result<(), Box<dyn Error>> {
    let show = std::env::args().nth(1).unwrap_or("The Importance of Being Earnest".into());
    let mut first = None;
    let (mut least, mut file, mut png_bytes) = ([Duration::MAX; 3], Vec::new(), 0);
    for _ in 0..ROUNDS {
        let began = Instant::now();
        let tickets = [ticket(&show, 22)?, ticket(&show, 23)?];
        let encoded = Instant::now();
        png_bytes = tickets.iter().map(|ticket| ticket.code.png().len()).sum();
        let drawn = Instant::now();
        file = pdf::tickets(Shop { name: "Riverside Tickets", colour: "#8a1c3c", logo: None }, &tickets)?;
        first.get_or_insert(drawn.elapsed());
        for (least, took) in least.iter_mut().zip([encoded - began, drawn - encoded, drawn.elapsed()]) {
            *least = took.min(*least);
        }
    }
    let [codes, pngs, pdf] = least;
    println!("fastest of {ROUNDS} rounds: codes {codes:.1?}, PNGs {pngs:.1?}, PDF {pdf:.1?}");
    println!("the first PDF, which finds and reads the fonts: {:.1?}", first.unwrap_or_default());
    println!("bytes: PNGs {png_bytes}, PDF {}", file.len());
    if let Some(path) = std::env::args().nth(2) {
        std::fs::write(path, file)?;
    }
    Ok(())
}
