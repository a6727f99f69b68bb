//! Reads one Fluent file, and finds its errors.

use std::collections::{BTreeMap, BTreeSet};

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource};
use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement};

use crate::{dates, numbers};

pub(crate) type Bundle = FluentBundle<&'static FluentResource>;
type Variables<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

/// A parsed file. Catalogues live as long as the process, so their texts need no copies.
pub(crate) struct File {
    resource: &'static FluentResource,
    pub bundle: &'static Bundle,
    pub messages: Vec<(&'static str, &'static Pattern<&'static str>)>,
    /// Each with its line.
    pub errors: Vec<(usize, String)>,
}

impl File {
    pub fn parse(tag: &str, source: String) -> File {
        let (resource, errors) =
            FluentResource::try_new(source).map_or_else(|partly| partly, |whole| (whole, Vec::new()));
        let resource: &FluentResource = Box::leak(Box::new(resource));
        let mut bundle = Bundle::new_concurrent(vec![tag.parse().unwrap_or_default()]);
        // Pages isolate users' texts with markup, and the marks would show in subjects and PDFs.
        bundle.set_use_isolating(false);
        bundle.set_formatter(Some(numbers::format_value));
        bundle.add_resource_overriding(resource);
        let errors = errors
            .into_iter()
            .map(|error| (line_at(resource, error.slice.as_ref().unwrap_or(&error.pos).start), error.kind.to_string()));
        File {
            resource,
            bundle: Box::leak(Box::new(bundle)),
            messages: messages(resource.entries()).collect(),
            errors: errors.collect(),
        }
    }

    /// Turns each message into an error that cannot take the place of the English one.
    pub fn checked(mut self, english: &Variables<'_>) -> File {
        for (id, pattern) in std::mem::take(&mut self.messages) {
            let offset = id.as_ptr().addr() - self.resource.source().as_ptr().addr();
            match self.check(id, pattern, english) {
                Ok(()) => self.messages.push((id, pattern)),
                Err(error) => self.errors.push((line_at(self.resource, offset), format!("{id}: {error}"))),
            }
        }
        self.errors.sort();
        self
    }

    fn check(&self, id: &str, pattern: &Pattern<&str>, english: &Variables<'_>) -> Result<(), String> {
        let known = english.get(id).ok_or("there is no such message")?;
        let used = variables(pattern);
        if let Some(unknown) = used.difference(known).next() {
            return Err(format!("there is no variable ${unknown}"));
        }
        // A language may do without a plural, but not without a price or a deadline.
        if let Some(missing) = known.difference(&used).find(|name| **name != "count") {
            return Err(format!("the variable ${missing} is missing"));
        }
        let (samples, mut errors): (FluentArgs, _) = (known.iter().map(|name| (*name, "2")).collect(), Vec::new());
        let text = self.bundle.format_pattern(pattern, Some(&samples), &mut errors);
        match errors.first() {
            Some(error) => Err(error.to_string()),
            None if id.starts_with(dates::PREFIX) && !dates::is_pattern(&text) => {
                Err("this is no pattern for a date".into())
            }
            None => Ok(()),
        }
    }
}

fn line_at(resource: &FluentResource, offset: usize) -> usize {
    resource.source().bytes().take(offset).filter(|byte| *byte == b'\n').count() + 1
}

fn messages<'a, 's: 'a>(
    entries: impl Iterator<Item = &'a Entry<&'s str>>,
) -> impl Iterator<Item = (&'s str, &'a Pattern<&'s str>)> {
    entries.filter_map(|entry| match entry {
        Entry::Message(message) => Some((message.id.name, message.value.as_ref()?)),
        _ => None,
    })
}

/// Returns the messages of a file, each with the names of its variables.
pub fn variables_by_message(source: &str) -> Variables<'_> {
    let resource = fluent_syntax::parser::parse_runtime(source).unwrap_or_else(|(partly, _)| partly);
    messages(resource.body.iter()).map(|(id, pattern)| (id, variables(pattern))).collect()
}

fn variables<'s>(pattern: &Pattern<&'s str>) -> BTreeSet<&'s str> {
    let mut names = BTreeSet::new();
    for element in &pattern.elements {
        let PatternElement::Placeable { expression } = element else { continue };
        let (Expression::Inline(inline) | Expression::Select { selector: inline, .. }) = expression;
        if let InlineExpression::VariableReference { id } = inline {
            names.insert(id.name);
        }
        if let Expression::Select { variants, .. } = expression {
            names.extend(variants.iter().flat_map(|variant| variables(&variant.value)));
        }
    }
    names
}
