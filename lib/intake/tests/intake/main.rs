//! Tests of texts that people type, and of ticket files as people, spreadsheets and Windows write them.

mod book;
mod doubts;
mod exports;
mod files;
mod limits;
mod maps;
mod meanings;
mod neighbours;
mod outcome;
mod plans;
mod quantities;
mod reopened;
mod sales;
mod typed;
mod variants;
mod workbooks;
