//! Declares the body of a request, with each field once.

/// Declares a body whose fields are [`Raw`](super::Raw), and implements `Deserialize`, `ToSchema` and
/// [`Members`](super::Members) for it. `READ_ONLY = ["id"];` after the struct names the members that are ignored.
///
/// `T` is the type in the OpenAPI document. The handler reads and checks the value, also whether it is there.
///
/// | field | meaning |
/// |---|---|
/// | `Required<T>` | The document requires it. |
/// | `Option<T>` | It may be omitted, and `null` is the same. |
/// | `Change<T>` | It may be omitted, and `null` differs from that: see [`changed`](super::changed). |
///
/// With `as U` after its type, serde parses a field as `U`.
macro_rules! request {
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $name:ident<$body:lifetime> {$(
            $(#[$field_attribute:meta])*
            $field_visibility:vis $field:ident: $(Required<$required:ty>)? $(Option<$option:ty>)? $(Change<$change:ty>)?
                $(as $parsed:ty)?,
        )+}
        $(READ_ONLY = $read_only:expr;)?
    ) => {
        #[derive(serde::Deserialize, utoipa::ToSchema)]
        $(#[$attribute])*
        $visibility struct $name<$body> {$(
            #[serde(borrow)]
            $(#[schema(value_type = $required)])?
            $(#[schema(value_type = Option<$option>)])?
            $(
                #[schema(value_type = Option<$change>)]
                #[serde(default, deserialize_with = "crate::wire::fields::given")]
            )?
            $(#[$field_attribute])*
            $field_visibility $field: $crate::wire::fields::Parsed<$body $(, $parsed)?>,
        )+}

        impl $crate::wire::fields::Members for $name<'_> {
            $(const READ_ONLY: &'static [&'static str] = &$read_only;)?
        }
    };
}

pub(crate) use request;

/// The type of a field in [`request!`].
pub type Parsed<'a, T = super::Raw<'a>> = T;
