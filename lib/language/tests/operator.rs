//! An operator's files. A process installs them once, so this test is a program of its own.

use holdfast_language::{DateStyle, Directory, LocalTime, Locale, message, t};

const FRENCH: &str = "\u{feff}sold-out = Complet\r
from-price = dès { $prix }\r
stage = { Scène\r
soldout = Complet\r
money = Gratuit\r
format-clock = zzzz\r
seat = { missing }\r
order-sold-by-name = <script>Vendu</script> par <name>{ $name }</name>.\r
";

#[test]
fn files_add_and_change_texts_and_their_errors_fall_back() {
    let path = tempfile::tempdir().unwrap();
    let files = [
        ("fr.ftl", FRENCH.as_bytes()),
        ("de.ftl", b"sold-out = Alles weg"),
        ("it.ftl", b"stage = \xe8"),
        ("my copy.ftl", b""),
        ("es.ftl.txt", b"stage = Escena"),
    ];
    files.iter().for_each(|(name, content)| std::fs::write(path.path().join(name), content).unwrap());
    let directory = Directory::read(path.path());
    let places = directory.errors.iter().filter_map(|error| error.split(": ").next()?.rsplit('/').next());
    let expected =
        ["es.ftl.txt", "fr.ftl:2", "fr.ftl:3", "fr.ftl:4", "fr.ftl:5", "fr.ftl:6", "fr.ftl:7", "it.ftl", "my copy.ftl"];
    assert_eq!(Vec::from_iter(places), expected, "{:?}", directory.errors);
    assert_eq!(directory.tags(), ["de", "fr"]);
    directory.install();

    assert_eq!(Locale::of("de").with(|| [t!("sold-out"), t!("stage")]), ["Alles weg", "Bühne"]);
    Locale::of("fr").with(|| {
        assert_eq!([t!("sold-out"), t!("stage"), &t!("from-price", price = 5)], ["Complet", "Stage", "from 5"]);
        let html = message("order-sold-by-name").with("name", "</name>&").tag("name", "<bdi>").to_html();
        assert_eq!(html, "&#60;script&#62;Vendu&#60;/script&#62; par <bdi>&#60;/name&#62;&#38;</bdi>.");
        let time = LocalTime { year: 2035, month: 2, day: 3, hour: 19, minute: 30 };
        assert_eq!(Locale::current().date(DateStyle::Full, time), "sam. 3 févr. 2035");
    });
}
