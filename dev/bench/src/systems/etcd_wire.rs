//! The part of etcd's interface that a ticket needs (`api/etcdserverpb/rpc.proto` of etcd). Fields that are never set
//! are left out.

use std::marker::PhantomData;

use prost::Message;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::transport::Channel;
use tonic::{Request, Status};

use crate::Outcome;

/// `Compare.CompareTarget`; the comparison itself is `EQUAL`, the default.
const VERSION: i32 = 0;
const VALUE: i32 = 3;

#[derive(Clone, PartialEq, Message)]
pub struct Compare {
    #[prost(int32, tag = "2")]
    target: i32,
    #[prost(bytes = "vec", tag = "3")]
    key: Vec<u8>,
    #[prost(int64, optional, tag = "4")]
    version: Option<i64>,
    #[prost(bytes = "vec", optional, tag = "7")]
    value: Option<Vec<u8>>,
}

#[derive(Clone, PartialEq, Message)]
pub struct Put {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

/// `RequestOp`
#[derive(Clone, PartialEq, Message)]
struct Operation {
    #[prost(message, optional, tag = "2")]
    put: Option<Put>,
}

/// `TxnRequest`
#[derive(Clone, PartialEq, Message)]
pub struct Txn {
    #[prost(message, repeated, tag = "1")]
    compare: Vec<Compare>,
    #[prost(message, repeated, tag = "2")]
    success: Vec<Operation>,
}

#[derive(Clone, PartialEq, Message)]
pub struct TxnResponse {
    #[prost(bool, tag = "2")]
    pub succeeded: bool,
}

/// `RangeRequest`
#[derive(Clone, PartialEq, Message)]
pub struct Range {
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub range_end: Vec<u8>,
    #[prost(bool, tag = "9")]
    pub count_only: bool,
}

#[derive(Clone, PartialEq, Message)]
pub struct RangeResponse {
    #[prost(int64, tag = "4")]
    pub count: i64,
}

impl Compare {
    /// Returns the condition that the key has this value.
    pub fn has_value(key: String, value: String) -> Compare {
        Compare { target: VALUE, key: key.into(), version: None, value: Some(value.into()) }
    }

    /// Returns the condition that the key does not exist.
    pub fn is_missing(key: String) -> Compare {
        Compare { target: VERSION, key: key.into(), version: Some(0), value: None }
    }
}

impl Put {
    pub fn new(key: String, value: String) -> Put {
        Put { key: key.into(), value: value.into() }
    }
}

impl Txn {
    /// Makes all the changes if all comparisons hold.
    pub fn new(compare: Vec<Compare>, puts: impl IntoIterator<Item = Put>) -> Txn {
        Txn { compare, success: puts.into_iter().map(|put| Operation { put: Some(put) }).collect() }
    }
}

/// A client of one node.
pub struct Etcd(tonic::client::Grpc<Channel>);

impl Etcd {
    pub fn new(channel: Channel) -> Etcd {
        Etcd(tonic::client::Grpc::new(channel))
    }

    pub async fn txn(&mut self, request: Txn) -> Outcome<TxnResponse> {
        self.call("/etcdserverpb.KV/Txn", request).await
    }

    pub async fn range(&mut self, request: Range) -> Outcome<RangeResponse> {
        self.call("/etcdserverpb.KV/Range", request).await
    }

    async fn call<Q, A>(&mut self, path: &str, request: Q) -> Outcome<A>
    where
        Q: Message + 'static,
        A: Message + Default + 'static,
    {
        self.0.ready().await?;
        let codec = Protobuf::<Q, A>(PhantomData);
        let response = self.0.unary(Request::new(request), path.parse()?, codec).await;
        // The status itself would show headers as well.
        Ok(response.map_err(|status| format!("{:?}: {}", status.code(), status.message()))?.into_inner())
    }
}

/// Messages in the form of Protocol Buffers.
struct Protobuf<Q, A>(PhantomData<fn(Q) -> A>);

impl<Q: Message + 'static, A: Message + Default + 'static> Codec for Protobuf<Q, A> {
    type Encode = Q;
    type Decode = A;
    type Encoder = Protobuf<Q, A>;
    type Decoder = Protobuf<Q, A>;

    fn encoder(&mut self) -> Protobuf<Q, A> {
        Protobuf(PhantomData)
    }

    fn decoder(&mut self) -> Protobuf<Q, A> {
        Protobuf(PhantomData)
    }
}

impl<Q: Message, A> Encoder for Protobuf<Q, A> {
    type Item = Q;
    type Error = Status;

    fn encode(&mut self, item: Q, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        item.encode(buffer).map_err(|error| Status::internal(error.to_string()))
    }
}

impl<Q, A: Message + Default> Decoder for Protobuf<Q, A> {
    type Item = A;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<A>, Status> {
        A::decode(buffer).map(Some).map_err(|error| Status::internal(error.to_string()))
    }
}
