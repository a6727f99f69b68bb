//! `holdfast cluster policy`: shows and changes the rules of the sale.

use clap::Args;
use serde_json::{Map, Value};

use crate::failure::Failure;
use crate::operator_client::{OperatorArgs, Operators};

const PATH: &str = "/cluster/policy";

#[derive(Debug, Args)]
pub struct PolicyArgs {
    /// Rules to change, such as lock_ttl_ms=600000; the others stay
    #[arg(value_name = "RULE=VALUE", value_parser = change)]
    changes: Vec<(String, Value)>,
    #[command(flatten)]
    pub reach: OperatorArgs,
}

fn change(text: &str) -> Result<(String, Value), &'static str> {
    let (rule, value) = text.split_once('=').ok_or("write a rule and its value, such as lock_ttl_ms=600000")?;
    let value = match serde_json::from_str(value) {
        Ok(value) => value,
        Err(_) if rule.trim() == "sellers" => value.into(),
        Err(_) => return Err("a value is a whole number without a unit, true, false or null"),
    };
    Ok((rule.trim().replace('-', "_"), value))
}

pub async fn run(args: &PolicyArgs) -> Result<(), Failure> {
    let operators = Operators::new(&args.reach)?;
    let (address, mut rules) = operators.request_first::<Map<String, Value>>(PATH, None::<&Value>).await?;
    let changes: Map<_, _> = args.changes.iter().cloned().collect();
    if !changes.is_empty() {
        let before = std::mem::replace(&mut rules, operators.put_at(address, PATH, &changes).await?);
        let changed = before.iter().filter(|(rule, value)| changes.get(*rule).is_some_and(|new| new != *value));
        // A choice of sellers cannot be opened again.
        let changed = changed.filter(|(rule, value)| *rule != "sellers" || !value.is_null());
        let former: Vec<String> = changed.map(|(rule, value)| format!("{rule}={value}")).collect();
        if !former.is_empty() && !args.reach.json {
            say_aside!("To go back: holdfast cluster policy {}", former.join(" "));
        }
    }
    if args.reach.json {
        say!("{}", Value::Object(rules));
        return Ok(());
    }
    for (rule, value) in rules.iter().filter(|(rule, _)| changes.is_empty() || changes.contains_key(*rule)) {
        say!("{rule}={value}");
    }
    Ok(())
}
