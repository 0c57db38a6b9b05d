"""Real databases and ZooKeeper members answer, but do not write. `scripts/test --release writes` also runs the extended tests."""
import unittest

import writes_mysql
import writes_postgresql
import writes_zookeeper
from side_by_side import SideBySide


def load_tests(loader, _tests, _pattern):
    return SideBySide(loader, writes_zookeeper.ZooKeeper, writes_postgresql.PostgreSQL, writes_mysql.MariaDB, writes_mysql.MySQL, pause=4)


if __name__ == "__main__":
    unittest.main()
