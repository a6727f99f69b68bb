//! The notation of commands about the shop's branding and settings.
//!
//! | line | meaning |
//! |---|---|
//! | `brand ["name"] [grey=128] [languages="en de"]` | sets the name, the colour and the languages |
//! | `logo [bytes=N]` | sets a logo of this size, or removes the logo |
//! | `shop [terms-url="…"] …` | changes the settings with these flags' names |

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{BrandingChange, Language, Picture, ShopSetting, ShopSettings};

use super::Fallible;
use super::arguments::Arguments;

pub fn settings(arguments: &mut Arguments) -> Command {
    let given = |setting: ShopSetting| Some((setting, arguments.take_key(setting.flag())?.to_string()));
    let changes = ShopSettings(ShopSetting::ALL.into_iter().filter_map(given).collect());
    Command::SetShopSettings { changes, tagged: Default::default() }
}

pub fn parse(name: &str, arguments: &mut Arguments) -> Fallible<Command> {
    let change = if name == "brand" {
        let colour = arguments.take_key("grey").map(str::parse::<u8>).transpose()?.map(|grey| [grey; 3]);
        let name = arguments.next_pos().map(String::from);
        match arguments.take_key("languages") {
            Some(tags) => {
                let languages = tags.split_whitespace().filter_map(Language::parse).collect();
                BrandingChange::WithLanguages { name, colour, languages }
            }
            None => BrandingChange::NameAndColour { name, colour },
        }
    } else if let Some(bytes) = arguments.take_key("bytes") {
        BrandingChange::Logo { picture: Picture(vec![7; bytes.parse()?]), width: 96, height: 96 }
    } else {
        BrandingChange::RemoveLogo
    };
    Ok(Command::SetBranding(change))
}
