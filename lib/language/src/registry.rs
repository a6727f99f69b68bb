//! The languages of this process: the built-in ones, and the files of the operator's directory.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use crate::catalogue::Catalogue;
use crate::file::{File, variables_by_message};

/// The built-in files by their language tags, English first.
pub const BUILT_IN: [(&str, &str); 5] = [
    ("en", include_str!("../catalogues/en.ftl")),
    ("de", include_str!("../catalogues/de.ftl")),
    ("es", include_str!("../catalogues/es.ftl")),
    ("en-AU", include_str!("../catalogues/en-AU.ftl")),
    ("en-US", include_str!("../catalogues/en-US.ftl")),
];
const FILE_BYTES_MAX: u64 = 1 << 20;

static REGISTRY: OnceLock<Registry> = OnceLock::new();

/// An operator's files, such as `fr.ftl`. Whatever has an error is left out.
#[derive(Default)]
pub struct Directory {
    files: BTreeMap<String, File>,
    /// Each names its file, and its line if it has one.
    pub errors: Vec<String>,
}

impl Directory {
    pub fn read(path: &Path) -> Directory {
        let (mut directory, english) = (Directory::default(), variables_by_message(BUILT_IN[0].1));
        let entries =
            std::fs::read_dir(path).inspect_err(|error| directory.errors.push(format!("{}: {error}", path.display())));
        let mut paths: Vec<_> = entries.into_iter().flatten().flatten().map(|entry| entry.path()).collect();
        paths.sort();
        let is_catalogue = |path: &&PathBuf| path.extension().is_some_and(|it| it.eq_ignore_ascii_case("ftl"));
        // An editor may append its own extension: `de.ftl.txt`.
        let is_misnamed = |path: &&PathBuf| path.to_string_lossy().to_lowercase().ends_with(".ftl.txt");
        let misnamed = paths.iter().filter(is_misnamed);
        directory.errors.extend(misnamed.map(|path| format!("{}: the name must end with .ftl", path.display())));
        for path in paths.iter().filter(is_catalogue) {
            match read_file(path) {
                Ok((tag, source)) => {
                    let file = File::parse(&tag, source).checked(&english);
                    directory
                        .errors
                        .extend(file.errors.iter().map(|(line, error)| format!("{}:{line}: {error}", path.display())));
                    directory.files.insert(tag, file);
                }
                Err(error) => directory.errors.push(format!("{}: {error}", path.display())),
            }
        }
        directory
    }

    /// Returns the languages whose files were read.
    pub fn tags(&self) -> Vec<&str> {
        self.files.keys().map(String::as_str).collect()
    }

    /// Adds the files to the languages of this process. Call it before the first message.
    pub fn install(self) {
        assert!(REGISTRY.set(Registry::new(self)).is_ok(), "languages are installed once, before they are used");
    }
}

fn read_file(path: &Path) -> Result<(String, String), Box<dyn std::error::Error>> {
    let name = path.file_stem().unwrap_or_default().to_string_lossy().replace('_', "-");
    let tag = icu_locale_core::LanguageIdentifier::try_from_str(&name)
        .map_err(|_| "name the file after its language, such as fr.ftl or pt-BR.ftl")?;
    if path.metadata()?.len() > FILE_BYTES_MAX {
        return Err("the file is larger than 1 MiB".into());
    }
    let source = String::from_utf8(std::fs::read(path)?).map_err(|_| "save the file as UTF-8")?;
    Ok((tag.to_string(), source.trim_start_matches('\u{feff}').into()))
}

/// Files are parsed and merged when their language is first used.
pub(crate) struct Registry {
    built_in: [OnceLock<File>; BUILT_IN.len()],
    own: BTreeMap<String, File>,
    catalogues: BTreeMap<String, OnceLock<Catalogue>>,
}

impl Registry {
    fn new(Directory { files: own, .. }: Directory) -> Registry {
        let tags = BUILT_IN.iter().map(|(tag, _)| tag.to_string()).chain(own.keys().cloned());
        Registry { built_in: Default::default(), catalogues: tags.map(|tag| (tag, OnceLock::new())).collect(), own }
    }

    pub fn get() -> &'static Registry {
        REGISTRY.get_or_init(|| Registry::new(Directory::default()))
    }

    pub fn tags(&'static self) -> impl Iterator<Item = &'static str> {
        self.catalogues.keys().map(String::as_str)
    }

    fn files(&self, tag: &str) -> Vec<&File> {
        let built_in = BUILT_IN.iter().zip(&self.built_in).find(|((known, _), _)| *known == tag);
        let built_in = built_in.map(|((_, source), file)| file.get_or_init(|| File::parse(tag, source.to_string())));
        built_in.into_iter().chain(self.own.get(tag)).collect()
    }

    /// Returns the catalogue of a tag such as `de-AT`, or else that of its language.
    pub fn catalogue(&'static self, tag: &str) -> Option<&'static Catalogue> {
        let language = || tag.split('-').next().unwrap_or_default();
        let (tag, catalogue) =
            self.catalogues.get_key_value(tag).or_else(|| self.catalogues.get_key_value(language()))?;
        Some(catalogue.get_or_init(|| {
            let regional = if tag == language() { Vec::new() } else { self.files(tag) };
            let fallback = if language() == "en" { Vec::new() } else { self.files("en") };
            Catalogue::new(tag, &fallback, &[self.files(language()), regional].concat())
        }))
    }
}
