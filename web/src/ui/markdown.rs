//! An organiser's description as HTML. Only links, bullets, and emphasis that begins a word are markup. Everything
//! else is shown as it was typed, because most organisers know no Markdown.
//!
//! So the parser only finds the marks within a line. The text between them is copied from the description itself.

use std::ops::Range;

use askama::filters::{Html, escape};
use pulldown_cmark::{Event, LinkType, Parser, Tag, TagEnd};

use super::links::{pieces, url_of};

/// Precedes a line for the parser, which then takes nothing for the start of a list, a heading or a quotation.
const PREFIX: &str = "x ";

/// Characters of a line that are markup, and their replacement.
type Mark = (Range<usize>, Event<'static>);

pub fn html(description: &str) -> String {
    let lines: Vec<&str> = description.lines().map(str::trim).collect();
    let mut events = Vec::new();
    let paragraphs = lines.split(|line| line.is_empty());
    for block in paragraphs.flat_map(|lines| lines.chunk_by(|one, next| item(one).is_some() == item(next).is_some())) {
        let tag = if item(block[0]).is_some() { Tag::List(None) } else { Tag::Paragraph };
        let end = Event::End(tag.to_end());
        events.push(Event::Start(tag));
        for (at, line) in block.iter().enumerate() {
            if let Some(item) = item(line) {
                events.push(Event::Start(Tag::Item));
                push_line(&mut events, item);
                events.push(Event::End(TagEnd::Item));
            } else {
                events.extend((at > 0).then_some(Event::HardBreak));
                push_line(&mut events, line);
            }
        }
        events.push(end);
    }
    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, events.into_iter());
    html
}

/// Returns a label of one line as HTML. Its links open in a new tab, so that the form around it stays.
pub fn label_html(label: &str) -> String {
    let (mut events, mut html) = (Vec::new(), String::new());
    push_line(&mut events, label);
    pulldown_cmark::html::push_html(&mut html, events.into_iter());
    html.replace("<a ", "<a target=\"_blank\" ")
}

/// Returns the words of a label, without the addresses of its links.
pub fn label_text(label: &str) -> String {
    let mut events = Vec::new();
    push_line(&mut events, label);
    events.iter().filter_map(|event| if let Event::Text(text) = event { Some(&**text) } else { None }).collect()
}

/// Returns the text after a line's bullet. A line such as `* * *` or `- Interval -` is an ornament.
fn item(line: &str) -> Option<&str> {
    let after = |bullet: &str| line.strip_prefix(bullet).filter(|_| !line.ends_with(&format!(" {}", bullet.trim())));
    after("- ").or_else(|| after("* "))
}

fn push_line<'a>(events: &mut Vec<Event<'a>>, line: &'a str) {
    let (mut done, mut is_in_link) = (0, false);
    for (range, event) in marks(line) {
        push_text(events, line.get(done..range.start).unwrap_or_default(), is_in_link);
        if matches!(event, Event::InlineHtml(_) | Event::End(TagEnd::Link)) {
            is_in_link = !is_in_link;
        }
        events.push(event);
        done = range.end;
    }
    push_text(events, &line[done..], false);
}

/// Adds text, in which web addresses become links.
fn push_text<'a>(events: &mut Vec<Event<'a>>, text: &'a str, is_in_link: bool) {
    for piece in pieces(text) {
        let text = Event::Text(piece.text.into());
        match piece.url.filter(|_| !is_in_link).and_then(|url| link(&url)) {
            Some(link) => events.extend([link, text, Event::End(TagEnd::Link)]),
            None => events.push(text),
        }
    }
}

/// Returns the start of a link.
fn link(url: &str) -> Option<Event<'static>> {
    let href = escape(url, Html).ok()?;
    Some(Event::InlineHtml(format!("<a href=\"{href}\" rel=\"nofollow ugc noopener\">").into()))
}

/// Returns the marks of a line, from left to right.
fn marks(line: &str) -> Vec<Mark> {
    let masked = format!("{PREFIX}{}", without_inner_stars(line));
    let pair = |(event, range): (Event, Range<usize>)| {
        let range = range.start.checked_sub(PREFIX.len())?..range.end.checked_sub(PREFIX.len())?;
        match event {
            Event::Start(Tag::Emphasis) => emphasis(line, range, 1, Tag::Emphasis),
            Event::Start(Tag::Strong) => emphasis(line, range, 2, Tag::Strong),
            Event::Start(Tag::Link { link_type, dest_url, .. }) => {
                // The URL may have had a star too.
                let at = masked[PREFIX.len()..][range.clone()].rfind(&*dest_url);
                let typed = at.and_then(|at| line[range.clone()].get(at..at + dest_url.len()));
                written_link(line, range, link_type, typed.unwrap_or(&dest_url))
            }
            _ => None,
        }
    };
    let mut marks: Vec<Mark> = Parser::new(&masked).into_offset_iter().filter_map(pair).flatten().collect();
    marks.sort_by_key(|(range, _)| range.start);
    marks
}

/// Replaces each star between two letters or digits by a letter, so that `*Schüler*innen*` keeps its middle one.
fn without_inner_stars(line: &str) -> String {
    let is_inner =
        |at: usize| line[..at].ends_with(char::is_alphanumeric) && line[at + 1..].starts_with(char::is_alphanumeric);
    line.char_indices().map(|(at, character)| if character == '*' && is_inner(at) { 'x' } else { character }).collect()
}

/// Returns the two marks of an emphasis, each `width` bytes long, if it begins a word outside of a web address.
fn emphasis(line: &str, range: Range<usize>, width: usize, tag: Tag<'static>) -> Option<[Mark; 2]> {
    let before = line[..range.start].rsplit(char::is_whitespace).next()?.trim_end_matches(['*', '_']);
    let text = line[range.clone()].trim_start_matches(['*', '_']);
    let ends_word = before.ends_with(char::is_alphanumeric) || text.starts_with(['.', ',', ';', ':', ')', '/']);
    let is_in_address = before.contains("://") || before.contains("www.");
    let end = (range.end - width..range.end, Event::End(tag.to_end()));
    (!ends_word && !is_in_address).then(|| [(range.start..range.start + width, Event::Start(tag)), end])
}

/// Returns the two marks of `[text](url)` or `<url>`, if it leads to a web address or a mailbox.
fn written_link(line: &str, range: Range<usize>, kind: LinkType, target: &str) -> Option<[Mark; 2]> {
    let text_end = match kind {
        LinkType::Inline => range.start + line[range.clone()].rfind("](").filter(|at| *at > 1)?,
        LinkType::Autolink | LinkType::Email => range.end - 1,
        _ => return None,
    };
    let mailbox = target.strip_prefix("mailto:").or((kind == LinkType::Email).then_some(target));
    let url = mailbox.map(|address| format!("mailto:{address}")).or_else(|| url_of(target))?;
    Some([(range.start..range.start + 1, link(&url)?), (text_end..range.end, Event::End(TagEnd::Link))])
}

/// Returns a label with only the words of its links.
pub fn without_links(label: &str) -> String {
    let (mut words, mut rest) = (String::new(), label);
    while let Some((before, (text, after))) =
        rest.split_once('[').and_then(|(it, link)| Some((it, link.split_once("](")?)))
    {
        words.extend([before, text]);
        rest = after.split_once(')').map_or("", |(_, after)| after);
    }
    words + rest
}

#[cfg(test)]
mod tests {
    use super::html;

    /// Returns the HTML without its line ends, and without the attribute that every link has.
    fn shown(description: &str) -> String {
        html(description).replace('\n', "").replace(" rel=\"nofollow ugc noopener\"", "")
    }

    #[test]
    fn text_without_markup_is_shown_as_it_was_typed() {
        for typed in [
            "24. Dezember\n26. Dezember\n31. Dezember",
            "3) Mai\n1) Juni",
            "Schüler*innen und Student*innen, Lehrer_innen und Maler_innen, 2*3*4",
            "10 €*, Kinder 5 €*, Rentner*(innen)*",
            "> 18 Jahre",
            "[Einlass]: 19:00\n[Einlass]",
            "[Einlass](19:00) [a](javascript:x) [](mailto:a@example.org)",
            "# 1 der Charts #\nTitel\n===\n---\n* * *\n- Pause -\n+ 2 € Gebühr\n-5 °C",
            "Rock`n`Roll\n```\n~~~ C:\\_alt\\ &amp; &copy;",
            "<script>x</script> <!-- Gäste --> ![b](b.png)",
        ] {
            let escaped = typed.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
            assert_eq!(shown(typed), format!("<p>{}</p>", escaped.replace('\n', "<br />")));
        }
    }

    #[test]
    fn links_bullets_and_emphasis_are_markup() {
        for (typed, wanted) in [
            (
                "*Two* „_acts_“, ***one*** **Ham**let",
                "<p><em>Two</em> „<em>acts</em>“, <em><strong>one</strong></em> <strong>Ham</strong>let</p>",
            ),
            ("*Für Schüler*innen* frei", "<p><em>Für Schüler*innen</em> frei</p>"),
            (
                "Cast\r\n- Ann\r\n  * *Bob*\r\n7. Mai\n\n\nEnd",
                "<p>Cast</p><ul><li>Ann</li><li><em>Bob</em></li></ul><p>7. Mai</p><p>End</p>",
            ),
            (
                "[*Ann* www.a.org](https://a.org/\"a*b)",
                "<p><a href=\"https://a.org/&#34;a*b\"><em>Ann</em> www.a.org</a></p>",
            ),
            ("www.a.org/_b_/c", "<p><a href=\"https://www.a.org/_b_/c\">www.a.org/_b_/c</a></p>"),
            ("**<a@b.org>**", "<p><strong><a href=\"mailto:a@b.org\">a@b.org</a></strong></p>"),
        ] {
            assert_eq!(shown(typed), wanted);
        }
    }

    #[test]
    fn any_mix_of_marks_keeps_its_words_and_closes_its_tags() {
        let parts = ["*", "_", " ", "ä", "[", "](www.a.org)", "<a@b.org>", "\\", "\r"];
        for number in 0..parts.len().pow(5) {
            let typed: String = (0..5).map(|digit| parts[number / parts.len().pow(digit) % parts.len()]).collect();
            let shown = html(&typed);
            assert!(shown.matches('ä').count() >= typed.matches('ä').count(), "{typed:?}");
            for (start, end) in [("<em>", "</em>"), ("<strong>", "</strong>"), ("<a ", "</a>")] {
                assert_eq!(shown.matches(start).count(), shown.matches(end).count(), "{typed:?}");
            }
        }
    }
}
