//! The shows of `holdfast dev --sample-shows` and of the pictures in the manual. Venues and performers are made up.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use super::shows::{buy_as_guest, id_of, post};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;

const DAY_MS: u64 = 86_400_000;

#[derive(Debug)]
struct Venue {
    name: &'static str,
    city: &'static str,
    zone: &'static str,
    currency: &'static str,
    organiser: &'static str,
}

#[derive(Debug)]
struct Category {
    name: &'static str,
    price: &'static str,
    /// Named prices.
    prices: &'static [(&'static str, &'static str)],
    stock: Stock,
}

#[derive(Debug)]
enum Stock {
    Standing(u32),
    /// Standing, on these days of the show. Without any day it is an add-on.
    Days(u32, &'static [u32]),
    /// Rows of one section. `blocks` has the numbers of seats between the aisles.
    Rows {
        section: &'static str,
        rows: &'static str,
        blocks: &'static [u32],
    },
    /// Sections of 6 rows of 14 seats, numbered from `first`.
    Tier {
        first: u32,
        sections: u32,
    },
}

/// One name at one venue, on one or more days.
#[derive(Debug)]
pub struct Production {
    pub name: &'static str,
    description: &'static str,
    venue: &'static Venue,
    days_ahead: &'static [u64],
    /// The doors and the start, by the clock of the venue.
    times: [&'static str; 2],
    categories: &'static [Category],
    /// The number of parties that have bought tickets for the first day.
    parties: usize,
}

const fn category(name: &'static str, price: &'static str, stock: Stock) -> Category {
    Category { name, price, prices: &[], stock }
}

const THEATRE: Venue = Venue {
    name: "Harbour Theatre",
    city: "London",
    zone: "Europe/London",
    currency: "GBP",
    organiser: "Harbour Theatre Company",
};
const PARK: Venue = Venue {
    name: "Bayside Park",
    city: "San Francisco",
    zone: "America/Los_Angeles",
    currency: "USD",
    organiser: "Bayside Pilots",
};
const DEPOT: Venue = Venue {
    name: "The Old Depot",
    city: "Manchester",
    zone: "Europe/London",
    currency: "GBP",
    organiser: "Depot Nights",
};
const CELLAR: Venue = Venue {
    name: "Blauer Keller",
    city: "Berlin",
    zone: "Europe/Berlin",
    currency: "EUR",
    organiser: "Blauer Keller e. V.",
};

const THEATRE_SEATS: &[Category] = &[
    category("Premium stalls", "58", Stock::Rows { section: "Stalls", rows: "ABCDE", blocks: &[4, 10, 4] }),
    category("Stalls", "46", Stock::Rows { section: "Stalls", rows: "FGHJ", blocks: &[5, 10, 5] }),
    category("Circle", "34", Stock::Rows { section: "Circle", rows: "ABC", blocks: &[9, 9] }),
    category("Restricted view", "18", Stock::Rows { section: "Circle", rows: "D", blocks: &[6, 6] }),
    category(WHEELCHAIR, "23", Stock::Rows { section: "Stalls", rows: "K", blocks: &[2, 2] }),
];
const WHEELCHAIR: &str = "Wheelchair space";

/// A play with numbered seats, on four nights.
pub const PLAY: Production = Production {
    name: "A Midsummer Night’s Dream",
    description: "Four lovers run away into a wood where nothing stays what it was. A new production with live music.\n\
        Two hours and forty minutes, with one interval.",
    venue: &THEATRE,
    days_ahead: &[12, 13, 14, 19],
    times: ["18:45", "19:30"],
    categories: THEATRE_SEATS,
    parties: 14,
};

/// A game in a ballpark with 34 sections.
pub const GAME: Production = Production {
    name: "Redwood Owls at Bayside Pilots",
    description: "The first home game of the series, with fireworks after the last out.",
    venue: &PARK,
    days_ahead: &[16],
    times: ["17:40", "19:10"],
    categories: &[
        category("Field level", "95", Stock::Tier { first: 101, sections: 7 }),
        category("Loge", "54", Stock::Tier { first: 201, sections: 12 }),
        category("Upper deck", "24", Stock::Tier { first: 301, sections: 15 }),
    ],
    parties: 0,
};

/// A concert without seats.
pub const CONCERT: Production = Production {
    name: "Northern Lights: Live at the Depot",
    description: "The band plays its new record from the first song to the last. Ages 14 and over.",
    venue: &DEPOT,
    days_ahead: &[21],
    times: ["19:00", "20:00"],
    categories: &[Category {
        name: "Standing",
        price: "32.50",
        prices: &[("Reduced", "20"), ("Companion", "0")],
        stock: Stock::Standing(2_000),
    }],
    parties: 0,
};

/// A festival of three days, whose tickets share the site's capacity.
const FESTIVAL: Production = Production {
    name: "Bayside Folk Days",
    description: "Three days of songs on two stages. Come for one day or for all, and learn a tune in the workshop.",
    venue: &PARK,
    days_ahead: &[40],
    times: ["13:00", "14:00"],
    categories: &[
        category("Festival pass", "120", Stock::Standing(FESTIVAL_CAPACITY)),
        category("First day", "45", Stock::Days(FESTIVAL_CAPACITY, &[1])),
        category("Second day", "55", Stock::Days(FESTIVAL_CAPACITY, &[2])),
        category("Third day", "45", Stock::Days(FESTIVAL_CAPACITY, &[3])),
        category("Fiddle workshop", "15", Stock::Days(20, &[])),
    ],
    parties: 0,
};
const FESTIVAL_CAPACITY: u32 = 1_500;

pub const PRODUCTIONS: [&Production; 7] = [
    &PLAY,
    &GAME,
    &CONCERT,
    &FESTIVAL,
    &Production {
        name: "Ada Marlow Trio",
        description: "Piano, bass and drums in a cellar for thirty.",
        venue: &CELLAR,
        days_ahead: &[18],
        times: ["20:00", "21:00"],
        categories: &[category("Entry", "22", Stock::Standing(31))],
        parties: 4,
    },
    &Production {
        name: "The Seagull",
        description: "Chekhov’s comedy of people who love the wrong people.",
        venue: &THEATRE,
        days_ahead: &[33, 34],
        times: ["18:45", "19:30"],
        categories: THEATRE_SEATS,
        parties: 0,
    },
    &Production {
        name: "An Evening of Short Stories",
        description: "Six writers read one story each. Entry is free, but places are limited.",
        venue: &DEPOT,
        days_ahead: &[26],
        times: ["18:00", "18:30"],
        categories: &[category("Entry", "0", Stock::Standing(60))],
        parties: 0,
    },
];

/// Publishes all productions for an organiser with a profile. The concert has a question, and all have a discount.
pub async fn open_shop(client: &Client, organiser: &Account) -> Result<(), Failure> {
    let profile =
        json!({ "name": "Sample Events", "legalName": "Sample Events Ltd", "address": "1 Quay Street\nLondon" });
    client.send(ApiRequest::put("/api/organisers/me", profile).by(organiser)).await?.expect(200, "the profile")?;
    for production in PRODUCTIONS {
        let shows = production.publish(client, organiser).await?;
        if production.name == CONCERT.name {
            let options = ["From friends", "From a poster", "Online"];
            let body =
                json!({ "questions": [{ "label": "How did you hear of it?", "kind": "choice", "options": options }] });
            let request = ApiRequest::patch(format!("/api/shows/{}", shows[0]), body);
            client.send(request.by(organiser)).await?.expect(200, "the question")?;
        }
    }
    let discount = json!({ "name": "Welcome", "percent": 20, "codes": ["WELCOME"] });
    post(client, organiser, "/api/organisers/me/discounts", Some(discount)).await.map(drop)
}

/// The size of a party that buys tickets without seats.
const STANDING_PARTY: u32 = 7;

impl Stock {
    fn segments(&self, category: &Value) -> Vec<Value> {
        let segment = |section: &str, row: char, seats: std::ops::Range<u32>| {
            let seats: Vec<String> = seats.map(|seat| seat.to_string()).collect();
            json!({ "categoryId": category["id"], "section": section, "row": row, "seats": seats })
        };
        let mut segments = Vec::new();
        match *self {
            Stock::Standing(_) | Stock::Days(..) => {}
            Stock::Rows { section, rows, blocks } => {
                for (depth, row) in rows.chars().enumerate() {
                    let mut first = 1;
                    for (at, seats) in blocks.iter().enumerate() {
                        let mut block = segment(section, row, first..first + seats);
                        // The middle of a row is better than the sides of those in front of it.
                        block["rank"] = json!(if at == blocks.len() / 2 { depth } else { depth + rows.len() });
                        segments.push(block);
                        first += seats;
                    }
                }
            }
            Stock::Tier { first, sections } => {
                for section in first..first + sections {
                    segments.extend(('A'..='F').map(|row| segment(&section.to_string(), row, 1..15)));
                }
            }
        }
        segments
    }
}

impl Production {
    /// Publishes a show for each day, and returns their ids.
    pub async fn publish(&self, client: &Client, organiser: &Account) -> Result<Vec<String>, Failure> {
        let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
        let (mut shows, mut production) = (Vec::new(), Value::Null);
        for days in self.days_ahead {
            let mut details = self.details(now_ms + days * DAY_MS);
            details["productionId"] = production;
            let show = post(client, organiser, "/api/shows", Some(details)).await?;
            let id = id_of(&show);
            production = show["productionId"].clone();
            for category in self.categories {
                category.add(client, organiser, &id).await?;
            }
            post(client, organiser, &format!("/api/shows/{id}/publish"), None).await?;
            shows.push(id);
        }
        self.sell(client, &shows[0]).await?;
        Ok(shows)
    }

    fn details(&self, day_ms: u64) -> Value {
        let at = |ms: u64, time: &str| format!("{}T{time}", &rfc3339(ms).as_str()[..10]);
        let (Venue { name, city, zone, currency, organiser }, [doors, start]) = (self.venue, self.times);
        let mut details = json!({
            "name": self.name, "description": self.description, "venue": name, "city": city, "timeZone": zone,
            "currency": currency, "organiserName": organiser, "doorsAt": at(day_ms, doors), "startsAt": at(day_ms, start),
            "refundsEndAt": at(day_ms - 7 * DAY_MS, "12:00"),
        });
        if self.name == FESTIVAL.name {
            details["endsAt"] = json!(at(day_ms + 2 * DAY_MS, "23:00"));
            details["capacity"] = json!(FESTIVAL_CAPACITY);
        }
        details
    }

    /// Lets guests buy tickets. Those with seats sit here and there in the front rows.
    async fn sell(&self, client: &Client, show: &str) -> Result<(), Failure> {
        let plan = client
            .send(ApiRequest::get(format!("/api/shows/{show}/seats?limit=100")))
            .await?
            .expect(200, "the seats")?;
        for party in 0..self.parties {
            let email = format!("guest-{party}@samples.example");
            let Some(seats) = plan[party * 5 % 33]["seats"].as_array() else {
                buy_as_guest(client, show, &email, STANDING_PARTY).await?;
                continue;
            };
            let taken = seats.iter().skip(party % 3).take(2 + party % 5);
            let tickets: Vec<Value> = taken.map(|seat| json!({ "ticketId": seat["ticketId"] })).collect();
            let guest = client.guest(&email, 0).await?;
            let order = post(client, &guest, "/api/orders", Some(json!({ "tickets": tickets }))).await?;
            let payment = json!({ "orderId": order["id"], "token": "tok_visa", "email": email });
            post(client, &guest, "/api/payments", Some(payment)).await?;
        }
        Ok(())
    }
}

impl Category {
    async fn add(&self, client: &Client, organiser: &Account, show: &str) -> Result<(), Failure> {
        let prices: Vec<Value> =
            self.prices.iter().map(|(name, price)| json!({ "name": name, "price": price })).collect();
        let mut body =
            json!({ "name": self.name, "price": self.price, "prices": prices, "byNameOnly": self.name == WHEELCHAIR });
        match self.stock {
            Stock::Standing(capacity) => body["capacity"] = json!(capacity),
            Stock::Days(capacity, days) => (body["capacity"], body["days"]) = (json!(capacity), json!(days)),
            Stock::Rows { .. } | Stock::Tier { .. } => {}
        }
        let category = post(client, organiser, &format!("/api/shows/{show}/categories"), Some(body)).await?;
        let segments = self.stock.segments(&category);
        if !segments.is_empty() {
            post(client, organiser, &format!("/api/shows/{show}/seats"), Some(json!({ "segments": segments }))).await?;
        }
        Ok(())
    }
}
