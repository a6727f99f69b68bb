//! Changes one value of a schedule by its path, as `--set` does.

use toml::Value;

use super::{Invalid, Schedule};

impl Schedule {
    /// Returns the schedule with another value at a path such as `cluster.heartbeat_ms` or `faults.0.for_ms`.
    pub fn with(&self, path: &str, value: Value) -> Result<Schedule, Invalid> {
        let invalid = |why: &dyn std::fmt::Display| Invalid(vec![format!("{path}: {}", why.to_string().trim_end())]);
        let mut root = Value::try_from(self).map_err(|error| invalid(&error))?;
        let mut place = &mut root;
        for name in path.split('.') {
            place = match place {
                Value::Table(table) => Some(table.entry(name).or_insert(Value::Table(Default::default()))),
                Value::Array(items) => name.parse().ok().and_then(|position: usize| items.get_mut(position)),
                _ => None,
            }
            .ok_or_else(|| invalid(&format!("the schedule has no `{name}` there")))?;
        }
        *place = value;
        let changed: Schedule = root.try_into().map_err(|error| invalid(&error))?;
        changed.check().map(|()| changed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_names_a_field_that_the_schedule_may_lack() {
        let with = |path, value: i64| Schedule::plain(1, 5_000).with(path, value.into()).map_err(|it| it.to_string());
        assert_eq!(with("cluster.election_timeout_ms", 400).unwrap().cluster.heartbeat_ms(), 50);
        assert_eq!(with("cluster.latency_us.1", 9_000).unwrap().cluster.latency_us, (500, 9_000));
        assert!(with("cluster.heartbeet_ms", 50).unwrap_err().contains("unknown field `heartbeet_ms`"));
        assert!(with("faults.0.for_ms", 50).unwrap_err().contains("no `0`"));
        assert!(with("nodes", 9).unwrap_err().contains("nodes: 1 to 7"));
    }
}
