package shop;

import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Commits also the calls that have noticed the loss of their lock. This stands for a process that
 * freezes just before its commit, so that only the fence is left to protect the rows.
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
