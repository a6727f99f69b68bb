//! The controllers that the manual needs besides those of the overlay: one for jobs, and cert-manager.

use std::collections::BTreeMap;
use std::fs;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rcgen::{
    CertificateParams, DistinguishedName, ExtendedKeyUsagePurpose, Issuer, KeyPair, KeyUsagePurpose, SanType,
    date_time_ymd,
};
use serde_json::Value;

use super::pod::Pod;
use super::site::{Job, Site};
use crate::deployment::of_kind;
use crate::support::text;

impl Site {
    /// Does what applied documents demand that are not in the overlay.
    pub fn take(&mut self, documents: &[Value]) {
        for job in of_kind(documents, "Job") {
            self.run_job(job);
        }
        let issuers = of_kind(documents, "Issuer");
        for certificate in of_kind(documents, "Certificate") {
            let spec = &certificate["spec"];
            let issuer = issuers.iter().find(|issuer| issuer["metadata"]["name"] == spec["issuerRef"]["name"]);
            let authority = issuer.expect("its issuer")["spec"]["ca"]["secretName"].as_str().expect("a secret");
            let made = issued(&self.secrets[authority], spec);
            self.put_secret(spec["secretName"].as_str().expect("a secret"), made);
        }
    }

    /// Runs a job to its end.
    fn run_job(&mut self, job: &Value) {
        let name = job["metadata"]["name"].as_str().expect("a name");
        let directory = self.directory.join(format!("job-{name}"));
        let _ = fs::remove_file(directory.join("log"));
        let plan = self.plan(job, name, &directory).expect("its secrets exist");
        let address = self.network.attach(name);
        let pod = Pod::start(plan, address, &directory, &self.network.names);
        let log = pod.log.clone();
        let code = pod.ended();
        self.network.detach(name);
        let log = text(&fs::read(&log).expect("its output"));
        self.jobs.insert(name.into(), Job { is_complete: code == Some(0), log });
    }
}

/// Makes a certificate as cert-manager does, by the CA in a secret. Returns the secret of the certificate.
fn issued(authority: &BTreeMap<String, Vec<u8>>, spec: &Value) -> BTreeMap<String, Vec<u8>> {
    let key = KeyPair::from_pem(&text(&authority["tls.key"])).expect("the authority's key");
    let issuer = Issuer::from_ca_cert_pem(&text(&authority["tls.crt"]), key).expect("the authority");
    let mut params = CertificateParams::new(Vec::new()).expect("no names");
    params.distinguished_name = DistinguishedName::new();
    let uri = spec["uris"][0].as_str().expect("a URI").to_string();
    params.subject_alt_names = vec![SanType::URI(uri.try_into().expect("ASCII"))];
    for usage in spec["usages"].as_array().expect("usages") {
        match usage.as_str() {
            Some("digital signature") => params.key_usages.push(KeyUsagePurpose::DigitalSignature),
            Some("server auth") => params.extended_key_usages.push(ExtendedKeyUsagePurpose::ServerAuth),
            Some("client auth") => params.extended_key_usages.push(ExtendedKeyUsagePurpose::ClientAuth),
            _ => panic!("not known here: {usage}"),
        }
    }
    let hours = spec["duration"].as_str().and_then(|duration| duration.strip_suffix('h')?.parse::<u64>().ok());
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    params.not_after = date_time_ymd(1970, 1, 1) + now + Duration::from_secs(hours.expect("hours") * 3_600);
    let key = KeyPair::generate().expect("a key");
    let certificate = params.signed_by(&key, &issuer).expect("signed");
    BTreeMap::from([
        ("tls.crt".into(), certificate.pem().into_bytes()),
        ("tls.key".into(), key.serialize_pem().into_bytes()),
        ("ca.crt".into(), authority["tls.crt"].clone()),
    ])
}
