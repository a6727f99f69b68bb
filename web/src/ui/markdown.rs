//! An organiser's Markdown as HTML: paragraphs, emphasis, lists and links. Anything else is shown as its text.

use askama::filters::{Html, escape};
use pulldown_cmark::{Event, LinkType, Parser, Tag, TagEnd, TextMergeStream};

use super::links::{pieces, url_of};

/// Returns the start of a link. Without an address, it is only text.
fn link(url: Option<String>) -> Event<'static> {
    let href = url.and_then(|url| Some(format!(" href=\"{}\" rel=\"nofollow ugc noopener\"", escape(url, Html).ok()?)));
    Event::InlineHtml(format!("<a{}>", href.unwrap_or_default()).into())
}

pub fn html(markdown: &str) -> String {
    let (mut events, mut is_in_link) = (Vec::new(), false);
    for event in TextMergeStream::new(Parser::new(markdown)) {
        match event {
            Event::Start(Tag::Link { link_type, dest_url, .. }) => {
                let email = dest_url.strip_prefix("mailto:").or((link_type == LinkType::Email).then_some(&dest_url));
                events.push(link(email.map(|address| format!("mailto:{address}")).or_else(|| url_of(&dest_url))));
                is_in_link = true;
            }
            Event::End(TagEnd::Link) => {
                events.push(event);
                is_in_link = false;
            }
            Event::Text(text) | Event::Code(text) | Event::Html(text) | Event::InlineHtml(text) => {
                for piece in pieces(&text) {
                    let text = Event::Text(piece.text.to_string().into());
                    match piece.url.filter(|_| !is_in_link) {
                        None => events.push(text),
                        url => events.extend([link(url), text, Event::End(TagEnd::Link)]),
                    }
                }
            }
            // People who know no Markdown expect their lines to stay.
            Event::SoftBreak | Event::HardBreak => events.push(Event::HardBreak),
            Event::Start(Tag::Heading { .. }) => events.extend([Tag::Paragraph, Tag::Strong].map(Event::Start)),
            Event::End(TagEnd::Heading(_)) => events.extend([TagEnd::Strong, TagEnd::Paragraph].map(Event::End)),
            Event::Start(Tag::HtmlBlock | Tag::CodeBlock(_)) => events.push(Event::Start(Tag::Paragraph)),
            Event::End(TagEnd::HtmlBlock | TagEnd::CodeBlock) => events.push(Event::End(TagEnd::Paragraph)),
            Event::Start(Tag::Paragraph | Tag::Emphasis | Tag::Strong | Tag::List(_) | Tag::Item)
            | Event::End(TagEnd::Paragraph | TagEnd::Emphasis | TagEnd::Strong | TagEnd::List(_) | TagEnd::Item) => {
                events.push(event)
            }
            _ => {}
        }
    }
    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, events.into_iter());
    html
}

#[cfg(test)]
mod tests {
    use super::html;

    #[test]
    fn only_harmless_markup_becomes_html() {
        let shown = html("# Cast\n*Two*\nacts\n\n- [Ann](https://example.org/\"a)\n- www.example.org/a_b");
        for part in [
            "<strong>Cast",
            "<em>Two</em><br />",
            "<li><a href=\"https://example.org/&#34;a\"",
            ">www.example.org/a_b</a>",
        ] {
            assert!(shown.contains(part), "{part} in {shown}");
        }
        let hostile = html("<script>x</script>\n\n[a](javascript:x) ![b](https://example.org/b.png) <b>");
        assert_eq!(hostile, "<p>&lt;script&gt;x&lt;/script&gt;\n</p>\n<p><a>a</a> b &lt;b&gt;</p>\n");
    }
}
