//! The notation of commands about organisers and their staff.
//!
//! | line | meaning |
//! |---|---|
//! | `sellers anybody\|approved` | who may sell |
//! | `live` | a node finds the shop live |
//! | `ann: profile "Name" [contact=…] [terms=…]`, `nobody: confirm_contact ann r1` | the profile, and its emailed link |
//! | `ann: invite "bob@example.com" manager\|box_office`, `bob: join_staff ann r1` | an invitation |
//! | `ann: remove_staff r1 [of=ann]`, `bob: work_for ann` | ends a membership; chooses the workplace |
//! | `ann: test_email`, `notifications: test_email_accepted r1` | an operator tests the mail server |
//! | `staff ann` | prints the profile and the staff |

use std::fmt::Write as _;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{ProfileDetails, Sellers, ShowPolicy, StaffRole, StaffStatus, TestEmailResult};
use holdfast_ledger::id::{RequestId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, subject};
use super::describe::words;
use super::shows::text;
use super::{Fallible, Story};

pub const COMMANDS: &[&str] = &[
    "sellers",
    "live",
    "profile",
    "confirm_contact",
    "invite",
    "join_staff",
    "remove_staff",
    "work_for",
    "test_email",
    "test_email_accepted",
];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let user = |arguments: &mut Arguments| subject(arguments, story).map(UserId);
    let request = |arguments: &mut Arguments| subject(arguments, story).map(RequestId);
    Ok(match name {
        "sellers" => {
            let sellers = if text(arguments)? == "approved" { Sellers::Approved } else { Sellers::Anybody };
            Command::SetSellerPolicy { policy: ShowPolicy::default(), sellers }
        }
        "live" => Command::RequireApprovedSellers { tagged: Default::default() },
        "profile" => {
            let [contact_email, terms_url] =
                ["contact", "terms"].map(|key| arguments.take_key(key).unwrap_or_default().to_string());
            let name = text(arguments)?;
            Command::PutProfile(Box::new(ProfileDetails { name, contact_email, terms_url, ..Default::default() }))
        }
        "confirm_contact" => Command::ConfirmContact { organiser: user(arguments)?, request: request(arguments)? },
        "invite" => {
            let email = text(arguments)?;
            let role = if text(arguments)? == "manager" { StaffRole::Manager } else { StaffRole::BoxOffice };
            Command::InviteStaff { email, role }
        }
        "join_staff" => Command::AcceptInvitation { organiser: user(arguments)?, invitation: request(arguments)? },
        "remove_staff" => {
            let organiser = arguments.take_key("of").map(|name| story.names.id(name)).transpose()?.map(UserId);
            Command::RemoveStaff { organiser, invitation: request(arguments)? }
        }
        "test_email" => Command::RequestTestEmail,
        "test_email_accepted" => {
            Command::RecordTestEmail { request: request(arguments)?, result: TestEmailResult::Accepted }
        }
        _ => Command::ChooseWorkplace { organiser: user(arguments)? },
    })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_staff(&self, arguments: &mut Arguments) -> Fallible<String> {
        let organiser = UserId(subject(arguments, self)?);
        let mut told = match query::profile(self.state(), organiser)? {
            Some(profile) => format!("{:?}, replies to {:?}\n", profile.details.name, profile.confirmed_contact()),
            None => "no profile\n".to_string(),
        };
        for (id, member) in query::staff(self.state(), organiser)? {
            let who = match member.status {
                StaffStatus::Invited { email, .. } => format!("{email}, invited"),
                StaffStatus::Joined { user } => self.names.of(user.0),
            };
            writeln!(told, "{} {}: {who}", self.names.of(id.0), words(member.role))?;
        }
        Ok(told)
    }
}
