//! `SetBranding`: sets the shop's name, colour and legal notice, or its logo. By an operator or the cluster. Since version 6 of the
//! cluster.
//!
//! Story: "operators name the shop".

use crate::entities::{Branding, BrandingChange, LogoInfo, ShopSetting};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::Id;
use crate::limits::{LANGUAGES_MAX, PICTURE_SMALL_BYTES_MAX, SHOP_NAME_CHARS_MAX};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::is_name;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, change: &BrandingChange) -> Decided {
    caller.operator()?;
    let mut branding: Branding = entry.state.row(Table::Branding, &[])?.unwrap_or_default();
    // The branding is as old as the ledger.
    branding.version = entry.next_version(Id::default(), branding.version);
    match change {
        BrandingChange::NameAndColour { name, colour }
        | BrandingChange::WithLanguages { name, colour, .. }
        | BrandingChange::WithLegalNotice { name, colour, .. } => {
            let before = branding.clone();
            if let BrandingChange::WithLegalNotice { legal_notice_url, .. } = change {
                if legal_notice_url.as_ref().is_some_and(|url| !ShopSetting::TermsUrl.accepts(url)) {
                    return Err(Refusal::Invalid { field: Field::Url }.into());
                }
                branding.tagged.legal_notice_url.clone_from(legal_notice_url);
            }
            if let BrandingChange::WithLanguages { languages, .. } | BrandingChange::WithLegalNotice { languages, .. } =
                change
            {
                if languages.len() > LANGUAGES_MAX {
                    return Err(Refusal::Invalid { field: Field::Policy }.into());
                }
                branding.tagged.languages = (!languages.is_empty()).then(|| languages.clone());
            }
            if name.as_ref().is_some_and(|name| !is_name(name, SHOP_NAME_CHARS_MAX)) {
                return Err(Refusal::Invalid { field: Field::Name }.into());
            }
            (branding.name, branding.colour) = (name.clone(), *colour);
            if branding == before {
                return unchanged();
            }
        }
        BrandingChange::Logo { picture, width, height } => {
            if !(1..=PICTURE_SMALL_BYTES_MAX).contains(&picture.0.len()) {
                return Err(Refusal::Invalid { field: Field::Picture }.into());
            }
            entry.state.put(Table::Logo, &[], picture)?;
            branding.logo = Some(LogoInfo { version: branding.version, width: *width, height: *height });
        }
        BrandingChange::RemoveLogo => {
            if branding.logo.take().is_none() {
                return unchanged();
            }
            entry.state.remove(Table::Logo, &[])?;
        }
    }
    entry.state.put(Table::Branding, &[], &branding)?;
    Ok(Reply::Done)
}
