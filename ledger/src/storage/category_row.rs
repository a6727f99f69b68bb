//! The formats of a category's row. Since version 7, the first format is followed by the tax rate and the prices' rules.

use std::collections::BTreeMap;

use super::codec::{self, CodecError};
use super::forms::Versioned;
use super::tagged::{read_row, tagged_fields, write_row};
use crate::entities::{AddOnRules, Category, Days, PriceFields, PriceId, PriceRules, Share, Slot, TaxRate};
use crate::id::PlaceId;
use crate::version::{Feature, Version};

const PRICES: Version = Feature::PriceRules.since();

/// The fields of a price that the first format leaves out.
type SkippedFields = (PriceId, PriceRules, u32);

tagged_fields! {
    struct CategoryFields {
        1 => prices: Vec<PriceFields>, since Feature::PriceMeanings.since();
        2 => told_of_resale: BTreeMap<u32, PlaceId>, since Feature::WaitingNews.since();
        3 => days: Days, since Feature::DayTickets.since();
        4 => days_changed_ms: u64, since Feature::DayTickets.since();
        5 => share: Share, since Feature::DayTickets.since();
        6 => awaiting_transfer: u32, since Feature::BankTransfers.since();
        7 => add_on: AddOnRules, since Feature::AddOnRules.since();
        10 => slot: Slot, since Feature::TimedEntry.since();
    }
}

impl Versioned for Category {
    fn write(&self, version: Version, bytes: &mut Vec<u8>) {
        let prices = || self.prices.iter().map(|price| price.rules.tagged.clone());
        let fields = CategoryFields {
            prices: prices().any(|it| it != PriceFields::default()).then(|| prices().collect()),
            told_of_resale: Some(self.told_of_resale.clone()).filter(|it| !it.is_empty()),
            days: self.days,
            days_changed_ms: self.days_changed_ms,
            share: self.share,
            awaiting_transfer: Some(self.awaiting_transfer).filter(|tickets| *tickets > 0),
            add_on: self.add_on.if_set(),
            slot: self.slot,
        };
        write_row(bytes, &fields, |bytes| self.write_positional(version, bytes));
    }

    fn read(bytes: &[u8]) -> Result<Category, CodecError> {
        let (mut category, fields): (Category, CategoryFields) = read_row(bytes, Category::read_positional)?;
        for (price, tagged) in category.prices.iter_mut().zip(fields.prices.unwrap_or_default()) {
            price.rules.tagged = tagged;
        }
        let CategoryFields { days, days_changed_ms, share, .. } = fields;
        Ok(Category {
            told_of_resale: fields.told_of_resale.unwrap_or_default(),
            days,
            days_changed_ms,
            share,
            awaiting_transfer: fields.awaiting_transfer.unwrap_or_default(),
            add_on: fields.add_on.unwrap_or_default(),
            slot: fields.slot,
            ..category
        })
    }
}

impl Category {
    fn write_positional(&self, version: Version, bytes: &mut Vec<u8>) {
        if version < PRICES {
            return codec::encode_into(bytes, self);
        }
        let prices: Vec<_> = self.prices.iter().map(|price| (price.id, &price.rules, price.taken)).collect();
        codec::encode_as(bytes, PRICES, &(self, self.tax_rate, self.code_only, self.prices_minted, prices));
    }

    fn read_positional(bytes: &[u8]) -> Result<Category, CodecError> {
        if codec::form(bytes)? < PRICES {
            // No ticket refers to a price yet, so the positions can become the ids.
            let mut category: Category = codec::decode(bytes)?;
            for price in &mut category.prices {
                price.id = PriceId(category.prices_minted);
                category.prices_minted += 1;
            }
            return Ok(category);
        }
        let (mut category, tax_rate, code_only, prices_minted, prices): (
            Category,
            TaxRate,
            bool,
            u32,
            Vec<SkippedFields>,
        ) = codec::decode_as(bytes, PRICES)?;
        if prices.len() != category.prices.len() {
            return Err(CodecError::Malformed("the numbers of prices and rules differ".into()));
        }
        for (price, fields) in category.prices.iter_mut().zip(prices) {
            (price.id, price.rules, price.taken) = fields;
        }
        Ok(Category { tax_rate, code_only, prices_minted, ..category })
    }
}
