package shop;

import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Commits even the calls that have noticed the loss of their lock. This simulates a process that
 * freezes just before its commit, so that only the fence protects the rows.
 */
@Component
@ConditionalOnProperty(NoRollback.PROPERTY)
class NoRollback extends DataSourceTransactionManager {
  static final String PROPERTY = "shop.no-rollback";

  NoRollback(DataSource source) {
    super(source);
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    doCommit(status);
  }
}
