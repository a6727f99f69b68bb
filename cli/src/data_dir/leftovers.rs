//! Removes the files that a failed command has added to a directory.

use std::collections::BTreeSet;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::data_dir::{DataDir, LOCK};
use crate::failure::Failure;

/// Removes everything that was added to a data directory since this process took it, and the directory itself if it is
/// new. [`keep`](Leftovers::keep) prevents that. Only the holder of a directory may remove anything in it.
#[derive(Debug)]
pub struct Leftovers {
    data: PathBuf,
    before: BTreeSet<OsString>,
    is_new: bool,
    keeps: bool,
}

/// Returns the names of all files in a directory. A partial listing is an error, because the missing files would look
/// new.
fn names(dir: &Path) -> io::Result<BTreeSet<OsString>> {
    fs::read_dir(dir)?.map(|entry| Ok(entry?.file_name())).collect()
}

impl Leftovers {
    /// Takes a data directory for this process, as [`DataDir::take`] does, and records its content.
    pub fn take(data: &Path) -> Result<(DataDir, Leftovers), Failure> {
        let is_new = !data.exists();
        let dir = DataDir::take(data)?;
        let to_failure = |error: io::Error| Failure::cannot_start(format!("--data {}: {error}", data.display()));
        let mut before = names(data).map_err(to_failure)?;
        if is_new {
            before.remove(OsStr::new(LOCK));
        }
        Ok((dir, Leftovers { data: data.to_path_buf(), before, is_new, keeps: false }))
    }

    /// Keeps all files, because the command has done its work.
    pub fn keep(mut self) {
        self.keeps = true;
    }
}

impl Drop for Leftovers {
    fn drop(&mut self) {
        if self.keeps {
            return;
        }
        let Ok(present) = names(&self.data) else { return };
        for name in present.difference(&self.before) {
            let path = self.data.join(name);
            // Ignored, so that it does not hide the command's own error.
            let _ = if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
        }
        if self.is_new {
            let _ = fs::remove_dir(&self.data);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_command_leaves_the_directory_as_it_was() {
        let dir = tempfile::tempdir().unwrap();
        let (old, new) = (dir.path().join("old"), dir.path().join("new"));
        fs::create_dir(&old).unwrap();
        fs::write(old.join("own"), "1").unwrap();
        for (directory, stays) in [(&old, true), (&new, false)] {
            let (_held, fails) = Leftovers::take(directory).unwrap();
            assert!(Leftovers::take(directory).is_err(), "it is in use, and a refused command removes nothing");
            fs::create_dir_all(directory.join("state-0")).unwrap();
            fs::write(directory.join("identity"), "2").unwrap();
            drop(fails);
            assert_eq!((directory.exists(), directory.join("identity").exists()), (stays, false));
        }
        assert!(old.join("own").exists());
        Leftovers::take(&new).unwrap().1.keep();
        assert!(new.exists());
    }

    /// As an empty list, it would make all data of a node look new.
    #[test]
    fn a_directory_that_cannot_be_listed_has_no_list() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("file");
        fs::write(&file, "1").unwrap();
        assert!(names(&file).is_err() && names(&dir.path().join("missing")).is_err());
    }
}
