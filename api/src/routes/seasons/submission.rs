//! What the commands of seasons read from a request, after its caller.

use axum::extract::{FromRequest, FromRequestParts, Request};
use http::HeaderMap;

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::{Limited, PathText};
use crate::wire::error::ApiError;

pub struct Submission {
    pub app: App,
    pub limited: Limited,
    /// The text of the path's parameter.
    pub id: String,
    pub headers: HeaderMap,
    pub body: JsonBody,
}

impl FromRequest<App> for Submission {
    type Rejection = ApiError;

    async fn from_request(request: Request, app: &App) -> Result<Submission, ApiError> {
        let (mut parts, body) = request.into_parts();
        let Ok(limited) = Limited::from_request_parts(&mut parts, app).await;
        let Ok(PathText(id)) = PathText::from_request_parts(&mut parts, app).await;
        let headers = parts.headers.clone();
        let body = JsonBody::from_request(Request::from_parts(parts, body), app).await?;
        Ok(Submission { app: app.clone(), limited, id, headers, body })
    }
}
