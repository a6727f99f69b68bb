//! The code that is not rewritten: tests, planted bugs, constants, metrics, and code that only prints.

use syn::{Attribute, BinOp, Expr, Signature};

/// Beginnings of statements that are never dropped. A value that is freed later can stop a future from being `Send`,
/// and failpoints and metrics decide nothing.
const KEPT: [&str; 4] = ["drop(", "reach(", "failpoint::", "metrics::"];

/// Returns whether code is compiled only in some builds. It is then a test, a planted bug, a stand-in for the
/// simulator, or something that the simulator does not have.
pub fn has_cfg(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| attribute.path().is_ident("cfg"))
}

/// Returns whether a function is exempt.
pub fn is_function(attributes: &[Attribute], signature: &Signature) -> bool {
    has_cfg(attributes) || signature.constness.is_some() || signature.ident == "fmt"
}

/// Returns whether the statement with this text is never dropped.
pub fn is_statement(text: &str) -> bool {
    KEPT.iter().any(|kept| text.starts_with(kept)) || names_planted(text)
}

/// Returns whether code calls a helper of the planted bugs, or reports to the simulator's checks.
pub fn names_planted(text: &str) -> bool {
    text.contains("planted::") || text.contains("witness::")
}

/// Returns whether the value of this code depends on a planted bug.
pub fn names_bug(text: &str) -> bool {
    text.contains("at_work(") || names_planted(text)
}

/// Returns whether an expression is false, or does nothing, unless a bug is planted.
pub fn needs_bug(expr: &Expr) -> bool {
    match expr {
        Expr::Call(call) => {
            matches!(&*call.func, Expr::Path(name) if name.path.segments.last().is_some_and(|last| last.ident == "at_work"))
        }
        Expr::MethodCall(call) => needs_bug(&call.receiver),
        Expr::Paren(inner) => needs_bug(&inner.expr),
        Expr::Binary(both) => matches!(both.op, BinOp::And(_)) && (needs_bug(&both.left) || needs_bug(&both.right)),
        _ => false,
    }
}
