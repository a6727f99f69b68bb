//! Lists of tickets, as CSV and as workbooks.

use std::io::{Cursor, Write};

use holdfast_intake::file::report::shared;
use holdfast_intake::file::tickets::Columns;
use holdfast_intake::file::{self, Limits, Listing, Options};
use holdfast_ledger::money::Currency;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::{Outcome, Target, bytes_of, reason};

pub const CSV: Target = Target {
    name: "csv",
    seeds: || {
        let mut seeds = bytes_of(&[
            "id,title,price,currency,venue,section,row,seat,starts\na1,\"Gala, late\",45.50,EUR,Berlin,A,2,3,2031-07-25 19:30\n",
            "sep=;\r\nUnsere Karten\r\nTitel;Preis (EUR);Ort;Datum;Beginn;Platz;Status\r\nOper;1.250,00;Wien;25.07.2031;19:30;5-6;frei\r\n",
            "Event\tQuantity\tRow\tSeatFrom\tSeatThru\tPrice\tTicketID\nOwls\t4\t22\t3\t6\t$122\t5001\nOwls\t2\t\t\t\t$30\t5002\n",
            "title,price,seat\n'=LOVE,46,19\nGala,46.50,\"1,2,3\"\nTotal,93,\n",
        ]);
        seeds.push(b"title,price\nBj\xf6rk,20\n".to_vec());
        seeds.push("\u{feff}title\tprice\nGala\t5\n".encode_utf16().flat_map(u16::to_le_bytes).collect());
        seeds
    },
    tokens: ",¦;¦\t¦|¦\"¦\"\"¦\n¦\r¦ ¦'¦=\"¦-¦–¦/¦.¦€¦é¦Ã¶¦\u{202e}¦\u{1b}¦٤¦price¦seat¦quantity¦currency¦date¦time zone¦sold¦Nr.¦Total¦\
        1-999¦odd¦n/a¦#REF!¦5-Jun¦1E+12¦sep=¦\nGala,5,1-9\n",
    run: read,
};

pub const WORKBOOK: Target = Target {
    name: "workbook",
    seeds: || {
        vec![
            PARTS.into(),
            PARTS.replace("0.00\\ [$€-407]", "&quot;A-&quot;000;;;").replace("s=\"2\"", "").into(),
            packed(PARTS.as_bytes(), CompressionMethod::Deflated),
        ]
    },
    tokens: "<¦>¦\"¦/>¦<row>¦</row>¦<c><v>1</v></c>¦<c t=\"s\"><v>0</v></c>¦<xf numFmtId=\"164\"/>¦<si><t>x</t></si>¦ hidden=\"1\"¦XFD1048576¦\
        IV9¦A0¦e¦b¦d¦str¦-1¦1e308¦NaN¦inf¦2958466¦&quot;¦&#0;¦&#91;¦[¦]¦[$$-80A]¦[h]¦\\¦;¦@¦#,##0¦0.¦%¦General¦é¦<![CDATA[¦<!--¦\
        <mergeCell ref=\"A1:F999\"/>¦<sheet name=\"b\" r:id=\"a\"/>",
    // Mutating an archive breaks its checksums, so most inputs are the parts, which are zipped afterwards.
    run: |input| if input.starts_with(b"PK") { read(input) } else { read(&packed(input, CompressionMethod::Stored)) },
};

const PART_NAMES: [&str; 6] = [
    "_rels/.rels",
    "xl/_rels/workbook.xml.rels",
    "xl/workbook.xml",
    "xl/sharedStrings.xml",
    "xl/styles.xml",
    "xl/sheet.xml",
];
/// The parts of [`PART_NAMES`], with `~` between them.
const PARTS: &str = r#"<Relationships><Relationship Id="a" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="xl/workbook.xml"/></Relationships>
~<Relationships><Relationship Id="a" Type="/worksheet" Target="sheet.xml"/></Relationships>
~<workbook><workbookPr date1904="0"/><sheets><sheet name="Tickets" r:id="a"/></sheets></workbook>
~<sst><si><t>title</t></si><si><t>price</t></si><si><t>seat</t></si><si><t>date</t></si><si><r><t>venue</t></r></si><si><t>Berlin</t></si></sst>
~<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0.00\ [$€-407]"/></numFmts><fonts><font><name val="a"/><color theme="1" tint="0.5"/></font></fonts>
<cellXfs><xf numFmtId="0" fontId="0"/><xf numFmtId="22"/><xf numFmtId="164"/></cellXfs></styleSheet>
~<worksheet><dimension ref="A1:E4"/><cols><col min="3" max="3" hidden="1"/></cols><sheetData>
<row r="1"><c t="s"><v>0</v></c><c t="s"><v>1</v></c><c t="s"><v>2</v></c><c t="s"><v>3</v></c><c t="s"><v>4</v></c></row>
<row r="2"><c r="A2" t="inlineStr"><is><t>Gala</t></is></c><c s="2"><v>45.5</v></c><c s='2'><v>12</v></c><c s="1"><v>48000.8125</v></c><c t="s"><v>5</v></c></row>
<row r="3"><c r="B3"><f>2*10</f><v>20</v></c><c t="str"><v>5-6</v></c><c t="d"><v>2031-07-25T19:30:00Z</v></c></row>
<row r="4" hidden="1"><c t="e"><v>#N/A</v></c></row></sheetData><mergeCells><mergeCell ref="A2:A3"/></mergeCells></worksheet>"#;

fn packed(parts: &[u8], method: CompressionMethod) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, part) in PART_NAMES.into_iter().zip(parts.split(|byte| *byte == b'~')) {
        archive.start_file(name, SimpleFileOptions::default().compression_method(method)).expect("a part begins");
        archive.write_all(part).expect("in memory");
    }
    archive.finish().expect("in memory").into_inner()
}

/// Does what the import page does with a file.
fn read(input: &[u8]) -> Outcome {
    let options =
        Options { columns: Columns::Named(Vec::new()), currency: Currency::USD, zone: None, order: None, mark: None };
    let sheet = file::read(input, None, options.currency, Limits::TICKET_UPLOAD).map_err(reason)?;
    let listing = Listing::of(sheet, &options).map_err(reason)?;
    assert!(listing.bodies().count() <= Limits::TICKET_UPLOAD.lines);
    for (line, ticket) in listing.tickets() {
        let texts = [&ticket.event_name, &ticket.venue, &ticket.section, &ticket.row, &ticket.seat];
        let is_tidy = |text: &String| !text.is_empty() && !text.contains(char::is_control);
        assert!(texts.into_iter().flatten().chain([&ticket.title]).all(is_tidy), "line {line}: {ticket:?}");
    }
    let faults = shared(&listing.wrong().collect::<Vec<_>>());
    let faults: Vec<String> = faults.iter().map(|fault| format!("{}: {}", fault.place(), fault.message)).collect();
    match listing.first_in_words() {
        Some(_) => Ok(()),
        None => Err(format!("{:?}{}", listing.missing, faults.concat())),
    }
}
