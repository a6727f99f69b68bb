//! The part of a payment request that tells the buyer how to pay, with its code for banking apps (EPC069-12).

use crate::Code;

/// The largest symbol that the standard allows. It holds 331 bytes.
const VERSION_MAX: i16 = 13;
const HOLDER_CHARS_MAX: usize = 70;
const CENTS_MAX: u64 = 99_999_999_999;
/// The countries of the European Economic Area. The code of any other account needs a BIC, which the ledger lacks.
const EEA: &str = "AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IS IT LI LT LU LV MT NL NO PL PT RO SE SI SK";

/// The instructions for a transfer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instructions {
    pub pay_by: String,
    /// Without spaces.
    pub reference: String,
    /// The amount in cents. `None` in any other currency than the euro.
    pub euro_cents: Option<u64>,
    /// `None` while the buyer must not pay.
    pub account: Option<Account>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    pub holder: String,
    /// Without spaces.
    pub iban: String,
    /// May be empty.
    pub note: String,
}

impl Instructions {
    /// Returns the code for banking apps, if the standard can express the transfer.
    pub fn code(&self) -> Option<Code> {
        Code::of_bytes(self.payload()?.as_bytes(), VERSION_MAX).ok()
    }

    /// Returns the code's elements: version 2 in UTF-8, without BIC and purpose, and with a structured reference.
    fn payload(&self) -> Option<String> {
        let Account { holder, iban, .. } = self.account.as_ref()?;
        let cents = self.euro_cents.filter(|cents| (1..=CENTS_MAX).contains(cents))?;
        let is_name = holder.chars().count() <= HOLDER_CHARS_MAX && !holder.contains(char::is_control);
        let is_in_eea = EEA.split(' ').any(|country| iban.starts_with(country));
        let amount = format!("{}.{:02}", cents / 100, cents % 100);
        let amount = amount.trim_end_matches('0').trim_end_matches('.');
        (is_name && is_in_eea)
            .then(|| format!("BCD\n002\n1\nSCT\n\n{holder}\n{iban}\nEUR{amount}\n\n{}", self.reference))
    }
}

/// Returns an IBAN or a reference in groups of four, as both standards print them.
pub(crate) fn in_groups(text: &str) -> String {
    Vec::from_iter(text.chars()).chunks(4).map(String::from_iter).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    const IBAN: &str = "DE71110220330123456789";

    fn transfer(holder: &str, iban: &str, euro_cents: Option<u64>) -> Instructions {
        let account = Account { holder: holder.into(), iban: iban.into(), note: String::new() };
        Instructions { pay_by: String::new(), reference: "RF18539007547034".into(), euro_cents, account: Some(account) }
    }

    /// EPC069-12, section 2.3. Its first example has our character set and reference, and its second our version.
    #[test]
    fn the_payload_agrees_with_the_examples_of_the_standard() {
        let first =
            "BCD\n001\n1\nSCT\nBHBLDEHHXXX\nFranz Mustermänn\nDE71110220330123456789\nEUR12.3\nGDDS\nRF18539007547034";
        let second = "BCD\n002\n2\nSCT\n\nFrançois D'Alsace S.A.\nFR1420041010050500013M02606\nEUR12.3\n\n\nClient:Marie Louise La Lune";
        for (example, shared) in [(first, &[0, 2, 3, 5, 6, 7, 9][..]), (second, &[0, 1, 3, 4, 5, 6, 7, 8])] {
            let theirs: Vec<&str> = example.split('\n').collect();
            let payload = transfer(theirs[5], theirs[6], Some(1230)).payload().unwrap();
            let ours: Vec<&str> = payload.split('\n').collect();
            assert_eq!(ours.len(), 10, "nothing follows the reference");
            shared.iter().for_each(|at| assert_eq!(ours[*at], theirs[*at], "element {at}"));
        }
        // At level M, the standard's first example has 41 modules a side. The quiet zone adds 8.
        assert_eq!(Code::of_bytes(first.as_bytes(), VERSION_MAX).unwrap().side(), 41 + 8);
    }

    #[test]
    fn a_transfer_beyond_the_limits_of_the_standard_has_no_code() {
        for (cents, amount) in [(1, "EUR0.01"), (10_000, "EUR100"), (CENTS_MAX, "EUR999999999.99")] {
            assert_eq!(transfer("Club", IBAN, Some(cents)).payload().unwrap().lines().nth(7), Some(amount));
        }
        assert!(transfer(&"東".repeat(70), IBAN, Some(100)).code().is_some());
        for beyond in [
            transfer("Club", IBAN, None),
            transfer("Club", IBAN, Some(0)),
            transfer("Club", IBAN, Some(CENTS_MAX + 1)),
            transfer("Club", "GB29NWBK60161331926819", Some(100)),
            transfer("Club\nDE02120300000000202051", IBAN, Some(100)),
            transfer(&"x".repeat(71), IBAN, Some(100)),
            transfer(&"🎻".repeat(70), IBAN, Some(100)),
            Instructions { account: None, ..transfer("Club", IBAN, Some(100)) },
        ] {
            assert_eq!(beyond.code(), None, "{beyond:?}");
        }
    }
}
