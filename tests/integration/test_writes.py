"""Real databases and ZooKeeper members answer, but do not write. `scripts/test --release writes` also runs the extended tests."""
import unittest

import writes_mysql
import writes_postgresql
import writes_zookeeper
from stage import is_wanted
from writes_stage import SideBySide


def load_tests(loader, _tests, _pattern):
    classes = (writes_zookeeper.ZooKeeper, writes_postgresql.PostgreSQL, writes_mysql.MariaDB, writes_mysql.MySQL)
    return SideBySide(one(name) for one in classes for name in loader.getTestCaseNames(one)
                      if is_wanted(one) and is_wanted(getattr(one, name)))


if __name__ == "__main__":
    unittest.main()
