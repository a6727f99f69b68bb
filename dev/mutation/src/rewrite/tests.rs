use super::*;
use crate::switches;

/// Returns the rewritten body of a function, without the path of the switches.
fn body(code: &str) -> String {
    let text = rewrite("a.rs", &format!("fn f() {{ {code} }}"), 0).expect("valid code").text;
    syn::parse_file(&text).unwrap_or_else(|error| panic!("{text}: {error}"));
    text["fn f() { ".len()..text.len() - " }".len()].replace(&format!("{SWITCHES}::"), "")
}

#[test]
fn each_operand_of_a_condition_can_be_fixed() {
    assert_eq!(body("while a && (b || !c) {}"), "while condition(0, a) && (condition(2, b) || condition(4, !c)) {}");
    assert_eq!(body("all.any(|one| one == \"é\")"), "all.any(|one| condition(0, one == \"é\"))");
    assert_eq!(body("a + 1 <= b"), "condition(0, a + 1 <= b)");
}

#[test]
fn calls_assignments_and_early_exits_can_be_dropped() {
    assert_eq!(body("sync()?; n += 1; n"), "if !is_on(0) { sync()?; } if !is_on(1) { n += 1; } n");
    assert_eq!(body("let _ = send();"), "if !is_on(0) { let _ = send(); }");
    assert_eq!(body("if a { return 1; } 2"), "if condition(0, a) { if !is_on(2) { return 1; } } 2");
}

#[test]
fn a_pattern_stays_and_the_conditions_next_to_it_can_be_fixed() {
    assert_eq!(body("match a { A if b => 1, _ => 2 }"), "match a { A if condition(0, b) => 1, _ => 2 }");
    assert_eq!(body("if let A = a && b { return; }"), "if let A = a && condition(0, b) { return; }");
}

#[test]
fn tests_constants_assertions_and_planted_bugs_stay() {
    for code in [
        "#[cfg(test)] mod tests { fn t() { g(); } }",
        "#[cfg(not(madsim))] g();",
        "const fn g() -> bool { 1 < 2 } const A: bool = 1 < 2; const { 1 < 2 }",
        "assert!(a < b); let c; c = d; drop(c);",
        "if a && at_work(Bug::A) { g(); }",
        "match a { A if at_work(Bug::A) => b == c }",
        "match at_work(Bug::A) { true => b == c, false => d }",
    ] {
        assert_eq!(body(code), code);
    }
    assert_eq!(
        body("if a && !at_work(Bug::A) { g(); }"),
        "if condition(0, a) && !at_work(Bug::A) { if !is_on(2) { g(); } }"
    );
}

#[test]
fn a_site_names_its_line_and_lines_stay() {
    let source = "fn f() {\n    log\n        .sync();\n}\n";
    let rewritten = rewrite("a.rs", source, 7).expect("valid code");
    let site = Site { number: 7, kind: Kind::Drop, file: "a.rs".into(), line: 2, text: "log .sync();".into() };
    assert_eq!(site.to_string().parse::<Site>().expect("a site"), site);
    assert_eq!(rewritten.sites, [site]);
    assert_eq!(rewritten.text.lines().count(), source.lines().count());
}

#[test]
fn switches_that_are_off_change_nothing() {
    assert!(switches::condition(0, true) && !switches::condition(0, false) && !switches::is_on(0));
}
